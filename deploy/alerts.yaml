# Alerting rules for Prometheus: name this file in `rule_files`. What the metrics mean: ../docs/operations.md.
# Scrape each node by itself, and give each cluster a job of its own whose name begins with "topgun".
# What is marked "yours" is as for three nodes with the default settings. The times let a rolling restart pass.
groups:
  - name: topgun-cluster
    rules:
      - alert: TopGunNodesLacking
        expr: max by (job) (topgun_nodes_reachable) < 3 # yours
        for: 5m
        labels: { severity: warning }
        annotations: { summary: '{{ $labels.job }} has too few nodes: {{ $value }}.' }
      - alert: TopGunMembersDiffer
        expr: topgun_nodes != on (job) group_left () count by (job) (up == 1)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has not as many members as there are nodes running: the cluster is split, or has met another.'
      - alert: TopGunPartitionsWithoutReplica
        # A node that has not joined yet sees none, and fewer members than others do.
        expr: >-
          max by (job) (topgun_partitions{live="0"}
            and on (job, instance) process_uptime_seconds > 180
            and on (job, instance) (topgun_nodes == on (job) group_left () max by (job) (topgun_nodes))) > 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: '{{ $value }} partitions of {{ $labels.job }} are live on no node that keeps up; /status says why.' }
      - alert: TopGunPartitionsWithOneReplica
        expr: max by (job) (topgun_partitions{live="1"}) > 0 # yours: not for a single node
        for: 5m
        labels: { severity: critical }
        annotations: { summary: '{{ $value }} partitions of {{ $labels.job }} acknowledge nothing as REPLICATED.' }
      - alert: TopGunUnderReplicated
        expr: max by (job) (topgun_under_replicated_partitions) > 0
        for: 30m
        labels: { severity: warning }
        annotations: { summary: '{{ $value }} partitions of {{ $labels.job }} lack a replica. Stop no node; /status says why.' }
      - alert: TopGunWritesNotReplicated
        expr: >-
          sum by (job) (rate(topgun_replication_waits_total{result="timeout"}[5m]))
          / sum by (job) (rate(topgun_replication_waits_total[5m])) > 0.01
        for: 10m
        labels: { severity: warning }
        annotations: { summary: '{{ $value | humanizePercentage }} of the writes to {{ $labels.job }} reach no second node in time.' }
      - alert: TopGunWritesRejected
        expr: >-
          sum by (job) (rate(topgun_operations_acknowledged_total{result="rejected"}[5m]))
          / sum by (job) (rate(topgun_operations_acknowledged_total[5m])) > 0.05
        for: 10m
        labels: { severity: warning }
        annotations: { summary: '{{ $labels.job }} refuses {{ $value | humanizePercentage }} of the operations.' }
      - alert: TopGunLocksUndecided
        expr: sum by (job) (increase(topgun_lock_undecided_total[2m])) > 0
        for: 3m
        labels: { severity: critical }
        annotations: { summary: 'Who asks {{ $labels.job }} for a lock gets no decision.' }
      - alert: TopGunLockVoterLacking
        # By the word of each, as the others may count a voter that takes no part.
        expr: >-
          count by (job) (topgun_lock_voters > 0) < max by (job) (topgun_lock_voters)
          or count by (job) (topgun_lock_voters > 0) < 3 and max by (job) (topgun_nodes) >= 3
        for: 10m
        labels: { severity: warning }
        annotations: { summary: 'Only {{ $value }} nodes of {{ $labels.job }} decide about locks: stop none of them.' }

  - name: topgun-node
    rules:
      - alert: TopGunDown
        expr: up{job=~"topgun.*"} == 0 or absent(up{job=~"topgun.*"})
        for: 5m
        labels: { severity: critical }
        annotations: { summary: '{{ or $labels.instance "TopGun" }} cannot be scraped.' }
      - alert: TopGunRestarting
        # One that ends again and again is back before anything has lasted.
        expr: changes(process_start_time_seconds{job=~"topgun.*"}[1h]) > 2
        labels: { severity: warning }
        annotations: { summary: '{{ $labels.instance }} was started {{ $value }} times in an hour.' }
      - alert: TopGunNotReady
        expr: topgun_ready == 0
        for: 10m
        labels: { severity: warning }
        annotations: { summary: '{{ $labels.instance }} is not ready; /health/ready says why. Do not restart it for that alone.' }
      - alert: TopGunStoreFailed
        expr: topgun_store_writable == 0
        labels: { severity: critical }
        annotations: { summary: 'The disk of {{ $labels.instance }} is full or broken: it takes no writes until it is started again.' }
      - alert: TopGunDiskHangs
        expr: topgun_store_hangs == 1
        for: 30s
        labels: { severity: critical }
        annotations: { summary: 'The disk of {{ $labels.instance }} takes seconds for a commit.' }
      - alert: TopGunDiskFilling
        expr: disk_free_bytes{job=~"topgun.*"} < 2 * 2^30 or disk_free_bytes{job=~"topgun.*"} < disk_total_bytes / 10
        for: 5m
        labels: { severity: warning }
        annotations: { summary: '{{ $labels.instance }} has {{ $value | humanize1024 }}B left for its store.' }
      - alert: TopGunHeapFull
        expr: topgun_heap_full == 1
        labels: { severity: critical }
        annotations: { summary: 'The heap of {{ $labels.instance }} is full: the whole cluster takes nothing but removals.' }
      - alert: TopGunHeapFilling
        expr: topgun_heap_entries_bytes / topgun_heap_max_bytes > 0.5
        for: 15m
        labels: { severity: warning }
        annotations: { summary: 'Entries take {{ $value | humanizePercentage }} of the heap of {{ $labels.instance }}.' }
      - alert: TopGunNoMemoryForALoss
        expr: topgun_heap_capacity < 271 * 3 / (topgun_nodes - 1) and topgun_nodes > 3 # yours: the replicas, twice
        for: 30m
        labels: { severity: warning }
        annotations: { summary: '{{ $labels.instance }} has memory for {{ $value }} replicas, less than its share once a node is lost.' }
      - alert: TopGunClockWrong
        expr: topgun_clock_trusted == 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: 'The clock of {{ $labels.instance }} is out of bounds: it takes no writes.' }
      - alert: TopGunLinkBehind
        # Each new connection may bring it back to 0 for a moment.
        expr: quantile_over_time(0.5, topgun_link_delay_seconds[5m]) > 5
        for: 5m
        labels: { severity: warning }
        annotations: { summary: 'Messages between {{ $labels.instance }} and another node take {{ $value | humanizeDuration }}.' }
      - alert: TopGunSessionsNearLimit
        expr: topgun_sessions > 0.9 * 25000 # yours: topgun.http.connections-max, or three quarters of `ulimit -n`
        for: 5m
        labels: { severity: warning }
        annotations: { summary: '{{ $labels.instance }} has {{ $value }} clients.' }
      - alert: TopGunCertificateEnding
        expr: topgun_certificate_left_seconds < 14 * 86400
        for: 15m
        labels: { severity: warning }
        annotations: { summary: 'Other nodes take the certificate of {{ $labels.instance }} for {{ $value | humanizeDuration }} more.' }
      - alert: TopGunSigningKeysOld
        expr: topgun_signing_keys_age_seconds > 900
        labels: { severity: warning }
        annotations: { summary: '{{ $labels.instance }} cannot read the keys of signed tokens, and may trust one that was withdrawn.' }
