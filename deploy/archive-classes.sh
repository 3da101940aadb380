# shellcheck shell=sh
# Has a node's classes laid out for its JDK by a first start (class data sharing), so that the next ones are quicker.
# For the launchers of a checkout and of an installation. Each has a function run_node ARGUMENT..., which becomes the
# JVM and gives that the flags in the file $archive_flags.
#
# Not by -XX:AOTCache: with what its compilers learned a JVM compiles less well for good (JDK-8386852), and before
# 25.0.4 it goes on running the cached classes when a jar has changed (JDK-8377932).

# Leaves PATH.jsa, and PATH.flags, which java takes as @FILE; no flags if there is no archive: archive_classes PATH FLAG
archive_classes() {
  archive=$1.jsa
  rm -f "$archive" "$1.flags"
  trial=$(mktemp -d)
  mkfifo "$trial/out"
  trap 'kill -KILL ${!-} 2>/dev/null || true; rm -rf "$trial" "$archive"; exit 143' HUP INT TERM
  flags_with "-XX:ArchiveClassesAtExit=$archive" -XX:TieredStopAtLevel=1 >"$trial/flags" # it lives for seconds
  (
    # shellcheck disable=SC2034 # for run_node
    archive_flags=$trial/flags
    run_node start --port 0 --data "$trial/data" >"$trial/out" 2>&1
  ) &
  url=
  { ask_for_lock || true; kill $! 2>/dev/null || true; cat; } <"$trial/out" >"$trial/log"
  wait $! || true
  if [ -n "$url" ] && [ -e "$archive" ]; then
    flags_with "$2" "-XX:SharedArchiveFile=$archive" >"$1.flags" || rm -f "$1.flags"
  else
    rm -f "$archive"
    { echo 'topgun: no archive of classes was made, so nodes start more slowly:'; head -n 20 "$trial/log"; } >&2
  fi
  trap 'exit 143' HUP INT TERM
  rm -rf "$trial"
}

# Passes on what a node prints until it is ready, sets url, and has it load the classes of HTTP and of locks too, if there is curl.
ask_for_lock() {
  while [ -z "$url" ]; do
    IFS= read -r line || return 1
    case $line in
      'TopGun is ready at '*) url=${line##* at } ;;
      *) printf '%s\n' "$line" ;;
    esac
  done
  curl -s -m 10 --noproxy '*' -X PUT "$url/locks/trial?owner=trial" >/dev/null 2>&1
}

# MaxNodeLimit: the optimizing compiler gives up at once what only a start runs, as the making of a class for each of
# Scala's lambdas, which no archive keeps.
flags_with() {
  printf '"%s"\n' "$@" -XX:CompileCommand=quiet
  printf '"-XX:CompileCommand=MaxNodeLimit,%s*::*,1"\n' com.typesafe.config. java.util.jar. \
    java.lang.classfile. java.lang.constant. jdk.internal.classfile. jdk.internal.constant. jdk.internal.loader. \
    java.lang.invoke.MethodType java.lang.invoke.MemberName sun.invoke. jdk.internal.util.Referenced
}
