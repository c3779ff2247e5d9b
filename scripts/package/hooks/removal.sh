is_running() {
  echo /usr/lib/quorate-versions/ | grep -qsF -f - /proc/[0-9]*/maps /proc/[0-9]*/cmdline
}

# `systemctl stop quorate.target` returns once the node has left the cluster, which is before its
# services have exited.
wait_for_stops() {
  [ -d /run/systemd/system ] || return 0
  for try in $(seq 100); do
    systemctl list-jobs --no-legend 'quorate*' | grep -qw stop || return 0
    sleep 1
  done
}

# Stops nothing. A running node keeps its files and units until it has left the cluster. Otherwise
# its monitors would fail, and it would be fenced.
prepare_removal() {
  wait_for_stops
  is_running || return 0
  if [ -d /run/systemd/system ]; then
    cp /usr/lib/quorate/deploy/systemd/* /run/systemd/system/
  fi
  echo "Quorate goes on running on this node. To let it leave the cluster, run:"
  echo "  systemctl stop quorate.target"
}

remove_programs() {
  # Give Pacemaker the tools back that a takeover has replaced
  tools=/usr/lib/quorate/deploy/crm-tools/install.sh
  [ ! -x $tools ] || $tools --remove >/dev/null || :
  rm -rf /usr/lib/quorate /usr/lib/quorate-versions
  rm -f /usr/share/quorate/ocf /etc/fapolicyd/trust.d/quorate
  rmdir --ignore-fail-on-non-empty /usr/share/quorate 2>/dev/null || :
  rm -f /run/systemd/system/quorate*
  [ ! -d /run/systemd/system ] || systemctl --system daemon-reload || :
}
