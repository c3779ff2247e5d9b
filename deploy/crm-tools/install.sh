#!/bin/sh
# Installs crm, crm_mon, cibadmin and the other Pacemaker-compatible tools as symlinks to quorate.
# Never replaces a tool of an installed Pacemaker.
# usage: install.sh [--remove] [DIR]     (default: /usr/sbin)
set -eu

tools="crm crm_mon cibadmin crm_resource crm_standby crm_verify crm_node crm_attribute crm_failcount
stonith_admin crmadmin crm_simulate crm_diff crm_shadow crm_ticket pacemakerd attrd_updater crm_master"
self=$(readlink -f "$0")
home=${self%/deploy/crm-tools/*}
# Link through /usr/lib/quorate if possible, because an upgrade removes the versioned directory.
[ "$(readlink -f /usr/lib/quorate)" != "$home" ] || home=/usr/lib/quorate
quorate=$home/bin/quorate

# Prints the link target for a tool: the quorate command, or the agents' own helper.
program_of() {
  case $1 in
  attrd_updater | crm_master) echo "$home/deploy/ocf/tools/$1" ;;
  *) echo "$quorate" ;;
  esac
}

remove=no
if [ "${1:-}" = --remove ]; then
  remove=yes
  shift
fi
# Default to /usr/sbin, because the kernel runs DRBD's handlers with only system directories in
# PATH.
folder=${1:-/usr/sbin}
case $folder in
-*)
  echo "usage: $0 [--remove] [DIR]" >&2
  exit 64
  ;;
esac
# Also remove links from the previous default directory.
if [ "$remove" = yes ] && [ $# -eq 0 ] && [ -d /usr/local/sbin ]; then
  "$0" --remove /usr/local/sbin
fi
if [ ! -d "$folder" ]; then
  echo "$folder: there is no such directory" >&2
  exit 66
fi
folder=$(cd "$folder" && pwd)

is_ours() {
  [ -L "$1" ] && [ "$(readlink -f "$1")" = "$(readlink -f "$(program_of "${1##*/}")")" ]
}

# Prints the path of a Pacemaker tool that the new link would shadow, if there is one.
hidden_by() {
  case :$PATH: in
  *":$folder:"*) ;;
  *) return 0 ;;
  esac
  for place in $(echo "$PATH" | tr ':' ' ') /usr/sbin /usr/bin; do
    if [ -e "$place/$1" ] && ! is_ours "$place/$1"; then
      echo "$place/$1"
      return 0
    fi
  done
}

left=0
for tool in $tools; do
  link=$folder/$tool
  if [ "$remove" = yes ]; then
    if is_ours "$link"; then
      rm "$link"
      echo "$link: removed"
    fi
  elif is_ours "$link"; then
    echo "$link: already installed"
  elif [ -e "$link" ] || [ -L "$link" ]; then
    echo "$link: left alone, it is not Quorate's" >&2
    left=1
  elif other=$(hidden_by "$tool") && [ -n "$other" ]; then
    echo "$link: not created, it would hide $other" >&2
    left=1
  else
    ln -s "$(program_of "$tool")" "$link"
    echo "$link: created"
  fi
done
exit $left
