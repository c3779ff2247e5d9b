# Sourced by the launchers in this directory after they set `self` to their own path. The launchers
# work both in the npm package (modules in dist/) and in a built checkout (modules in services/).
home=${self%/bin/*}

# Node.js raises its soft limit on open files. Record the original, which its children get.
INITIAL_OPEN_FILES_LIMIT=$(ulimit -Sn)
export INITIAL_OPEN_FILES_LIMIT

# Sets `main` to a program's entry module. $1 is its name in dist/, $2 its path in a checkout.
find_main() {
  main=$home/$2
  [ -f "$main" ] || main=$home/dist/$1.js
}

# Becomes the service. $1 caps each half of V8's young generation in MB, which otherwise grows under
# load and never shrinks. glibc would keep a malloc arena for each thread. Agents inherit neither.
exec_service() {
  semi_space=$1
  shift
  export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
  # Keeps the large blocks that loading needs out of the C heap, which would stay megabytes larger.
  # The service raises this threshold once it has loaded: see release-memory.ts.
  export MALLOC_MMAP_THRESHOLD_="${MALLOC_MMAP_THRESHOLD_:-32768}"
  exec "$node" --max-semi-space-size="$semi_space" "$main" "$@"
}

# Sets `node` to the Node.js bundled with Quorate, searching node_modules in this directory and its
# parents. Falls back to the system's Node.js if that is new enough.
find_node() {
  above=$home
  while [ -n "$above" ]; do
    for node in "$above"/node_modules/node-linux-*/bin/node; do
      [ -x "$node" ] && require_libatomic && return
    done
    above=${above%/*}
  done
  node=$(command -v node) && [ "$("$node" -p 'parseInt(process.versions.node)')" -ge 26 ] && return
  echo "quorate: Node.js 26 or later is needed. The npm package brings its own for Linux on x64 and arm64, unless it was installed with --omit=optional." >&2
  exit 1
}

# Exits with a remedy if `node` cannot start for lack of libatomic, which minimal systems omit.
# Starts a process only if the library is in none of the usual places.
require_libatomic() {
  for library in /usr/lib64/libatomic.so.1 /usr/lib/*-linux-gnu/libatomic.so.1; do
    [ ! -e "$library" ] || return 0
  done
  case $("$node" --version 2>&1) in *libatomic*) ;; *) return 0 ;; esac
  echo "quorate: Node.js needs libatomic.so.1. Install the package libatomic1 (Debian, SUSE) or libatomic (RHEL)." >&2
  exit 1
}

# Switches to SCHED_RR with the unit's REALTIME_PRIORITY, unless a drop-in has set a policy. A kernel
# with CONFIG_RT_GROUP_SCHED, such as RHEL 8's, refuses that once any unit uses the CPU controller.
use_realtime_priority() {
  [ -n "${REALTIME_PRIORITY-}" ] || return 0
  case $(chrt --pid $$) in *SCHED_RR* | *SCHED_FIFO*) return 0 ;; esac
  chrt --rr --pid "$REALTIME_PRIORITY" $$ ||
    echo "quorate: cannot use real-time scheduling; this service runs without it" >&2
}
