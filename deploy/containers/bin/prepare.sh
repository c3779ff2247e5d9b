# Sourced by `node` and `start`: what a node needs before its services can run.

fail() {
  echo "quorate: $*" >&2
  exit 78 # EX_CONFIG
}

tell() {
  echo "quorate: $*" >&2
}

# The key that the container is given is the cluster's first one. The cluster may change it later, so the
# node has a copy of its own.
prepare_key() {
  key=$QUORATE_PATHS_KEY_FILE
  [ ! -s "$key" ] || return 0
  for given in /run/secrets/cluster.key /etc/quorate/keys/cluster.key; do
    [ -e "$given" ] || continue
    [ -r "$given" ] || fail "$given cannot be read by user $(id -u): let its group be 7694, with mode 0640"
    mkdir -p -m 0700 "${key%/*}"
    (umask 077 && cat "$given" >"$key.$$") || fail "$key cannot be written"
    # The services of a node share it, and only the executor is root
    [ "$(id -u)" != 0 ] || chown --reference="${key%/*/*}" "${key%/*}" "$key.$$"
    mv "$key.$$" "$key"
    return 0
  done
  fail "there is no cluster key: mount it as /run/secrets/cluster.key, the same on all nodes"
}

prepare_node() {
  [ -r "$QUORATE_CONFIG" ] || fail "$QUORATE_CONFIG cannot be read: mount the folder with it as /etc/quorate"
  prepare_key
}
