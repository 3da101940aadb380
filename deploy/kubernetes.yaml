# Three nodes with a disk each. The pods' names last, so that they are the seeds. Before: kubectl create secret generic topgun \
#   --from-literal=token=...
apiVersion: v1
kind: Service
metadata:
  name: topgun-nodes
spec:
  clusterIP: None
  # Where pods have two addresses a node listens at that of IPv4, which need not be the cluster's first.
  ipFamilyPolicy: PreferDualStack
  # Nodes find each other before they are ready.
  publishNotReadyAddresses: true
  selector: { app: topgun }
  # Have Prometheus find the pods here: the other Service leaves out those that are in trouble.
  # Keep only the targets of the port "http": those of the other would be down for ever, and raise TopGunDown.
  ports: [{ name: cluster, port: 7270 }, { name: http, port: 8080 }]
---
apiVersion: v1
kind: Service
metadata:
  name: topgun
spec:
  selector: { app: topgun }
  ports: [{ name: http, port: 8080 }]
---
# Only nodes reach the cluster port, where the network plugin enforces this. Where it does not, or for TLS among them as well, mount a
# secret with tls.key, tls.crt and ca.crt, and name its directory in TOPGUN_CLUSTER_TLS_DIR.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: topgun-nodes
spec:
  podSelector: { matchLabels: { app: topgun } }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 8080 }]
    - from: [{ podSelector: { matchLabels: { app: topgun } } }]
      ports: [{ port: 7270 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: topgun
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: topgun } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: topgun
spec:
  serviceName: topgun-nodes
  replicas: 3 # fewer by one at a time: README.md
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: topgun } }
  template:
    metadata:
      labels: { app: topgun }
    spec:
      # A node that stops hands over first: twelve times topgun.cluster.leave-timeout, topgun.gateway.drain-timeout, and under a minute more at worst.
      terminationGracePeriodSeconds: 330
      # So that a node is not the first process, to which a SIGTERM is lost until it listens: it would join, and be killed behind that time.
      shareProcessNamespace: true
      # Preferred, so that it runs on one machine, too. In production require it: two pods on one machine are lost together.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: topgun } } }
      containers:
        - name: topgun
          image: topgun:0.1.0 # a tag for each build: with none, any restart may be an upgrade
          ports: [{ containerPort: 8080 }, { containerPort: 7270 }]
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: TOPGUN_TOKEN, valueFrom: { secretKeyRef: { name: topgun, key: token } } }
            - { name: TOPGUN_TOKEN_2, valueFrom: { secretKeyRef: { name: topgun, key: token-2, optional: true } } }
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            # The whole name: a pod knows its own without asking the name service, which learns of new pods later. In a cluster
            # with another domain than cluster.local put that, here and in the seeds.
            - { name: TOPGUN_CLUSTER_HOST, value: $(POD).topgun-nodes.$(NAMESPACE).svc.cluster.local }
            - { name: TOPGUN_CLUSTER_NETWORK_IS_PRIVATE, value: "true" }
            # Else a pod on an empty volume that finds nobody becomes ready, and shows its clients that there is nothing.
            # A single pod needs 1 here, also one with data.
            - { name: TOPGUN_CLUSTER_INITIAL_SIZE, value: "2" }
            - { name: TOPGUN_CLUSTER_SEED_1, value: "topgun-0.topgun-nodes.$(NAMESPACE).svc.cluster.local:7270" }
            - { name: TOPGUN_CLUSTER_SEED_2, value: "topgun-1.topgun-nodes.$(NAMESPACE).svc.cluster.local:7270" }
            - { name: TOPGUN_CLUSTER_SEED_3, value: "topgun-2.topgun-nodes.$(NAMESPACE).svc.cluster.local:7270" }
          # Patient: a node answers late while it starts on busy processors, and one that is killed then has to begin anew.
          livenessProbe: { httpGet: { path: /health/live, port: 8080 }, timeoutSeconds: 10, periodSeconds: 10, failureThreshold: 12 }
          readinessProbe: { httpGet: { path: /health/ready, port: 8080 }, timeoutSeconds: 5, periodSeconds: 5 }
          # The heap is a share of the limit.
          resources: { requests: { cpu: "2", memory: 4Gi }, limits: { memory: 4Gi } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: data, mountPath: /var/lib/topgun }
            - { name: settings, mountPath: /etc/topgun/more }
      # Settings beside those of the environment: kubectl create configmap topgun --from-file=topgun.conf, then restart the pods.
      volumes: [{ name: settings, configMap: { name: topgun, optional: true } }]
      # With that of the container, what a namespace at the "restricted" level of Pod Security asks for: it would make no pod.
      securityContext: { fsGroup: 10001, runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      # A node asks nothing of the API.
      automountServiceAccountToken: false
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
