#!/bin/sh
# Installs crm, crm_mon, cibadmin and the other Pacemaker-compatible tools as symlinks to quorate.
# Without --divert, it never replaces a tool of an installed Pacemaker. With --divert, it moves
# Pacemaker's tools aside, so that pcs and crmsh work on Quorate. Only dpkg respects that in an
# update. Elsewhere, --repair restores the links after Pacemaker was updated or removed.
# usage: install.sh [--divert | --repair | --remove] [DIR]     (default: /usr/sbin)
set -eu

tools="crm crm_mon cibadmin crm_resource crm_standby crm_verify crm_node crm_attribute crm_failcount
stonith_admin crmadmin crm_simulate crm_diff crm_shadow crm_ticket crm_rule pacemakerd attrd_updater
crm_master corosync-quorumtool corosync-cfgtool"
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

usage="usage: $0 [--divert | --repair | --remove] [DIR]"
mode=install
folder=
for word; do
  case $mode:$folder:$word in
  *:--help) echo "$usage" && exit 0 ;;
  install:*:--remove | install:*:--divert | install:*:--repair) mode=${word#--} ;;
  *::[!-]*) folder=$word ;;
  *) echo "unexpected argument $word; $usage" >&2 && exit 64 ;;
  esac
done
# Also remove links from the previous default directory.
if [ "$mode" = remove ] && [ -z "$folder" ] && [ -d /usr/local/sbin ]; then
  "$0" --remove /usr/local/sbin
fi
# Default to /usr/sbin, because the kernel runs DRBD's handlers with only system directories in
# PATH.
folder=${folder:-/usr/sbin}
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

# The RHEL family and SUSE have dpkg as an optional tool, which does not manage their files.
has_dpkg() {
  command -v dpkg-divert >/dev/null && ! grep -Eqs '^ID(_LIKE)?=.*(rhel|fedora|suse)' /etc/os-release
}

# pcs and crmsh ask this daemon for the parameters of fence devices.
fencer=/usr/lib/pacemaker/pacemaker-fenced
if [ -d /usr/libexec/pacemaker ] && ! has_dpkg; then
  fencer=/usr/libexec/pacemaker/pacemaker-fenced
fi
# While Pacemaker is not running, crmsh refuses to show the configuration unless this file exists.
old_cib=/var/lib/pacemaker/cib/cib.xml

if [ "$mode" = divert ]; then
  if [ "$folder" != /usr/sbin ]; then
    echo "--divert applies only to /usr/sbin" >&2
    exit 64
  fi
  if grep -Eq ' (@|/run/)(lrmd|crmd)@*$' /proc/self/net/unix; then
    echo "Pacemaker is running and needs its tools. First run: systemctl stop pacemaker && systemctl mask pacemaker" >&2
    exit 107
  fi
  mkdir -p "${fencer%/*}" "${old_cib%/*}"
  [ -e "$fencer" ] || ln -sf "$home/deploy/crm-tools/pacemaker-fenced" "$fencer"
  [ -e "$old_cib" ] || (umask 077 && : >"$old_cib")
elif [ "$mode" = remove ] && [ "$folder" = /usr/sbin ]; then
  case $(readlink "$fencer" || true) in */deploy/crm-tools/*) rm "$fencer" ;; esac
  [ -s "$old_cib" ] || rm -f "$old_cib"
fi

is_diverted() {
  if has_dpkg; then
    [ "$(dpkg-divert --truename "$1")" = "$1.pacemaker" ]
  else
    [ -e "$1.pacemaker" ]
  fi
}

divert() {
  if has_dpkg; then
    dpkg-divert --quiet --local --rename --divert "$1.pacemaker" --add "$1"
  elif [ -e "$1" ]; then
    mv -f "$1" "$1.pacemaker"
  fi
}

undivert() {
  if has_dpkg; then
    dpkg-divert --quiet --local --rename --remove "$1"
  elif [ -e "$1" ]; then
    rm "$1.pacemaker" # an update has installed a newer one
  else
    mv "$1.pacemaker" "$1"
  fi
}

# Deals with a diverted tool whose link rpm has overwritten or deleted.
reclaim() {
  if has_dpkg || is_ours "$1"; then return 0; fi
  if [ -e "$1" ]; then divert "$1"; elif [ "$mode" = repair ]; then rm "$1.pacemaker"; fi
}

left=0
for tool in $tools; do
  link=$folder/$tool
  if [ "$mode" = divert ]; then
    case $tool in
    # Keep crmsh itself, and the program of pacemaker.service.
    crm | pacemakerd) [ ! -e "$link" ] || continue ;;
    *)
      if is_diverted "$link"; then
        reclaim "$link"
      else
        ! is_ours "$link" || rm "$link"
        divert "$link"
      fi
      ;;
    esac
  elif [ "$mode" = repair ]; then
    is_diverted "$link" || continue
    reclaim "$link"
  fi
  if [ "$mode" = remove ]; then
    if is_ours "$link"; then
      rm "$link"
      echo "$link: removed"
    fi
    if [ "$folder" = /usr/sbin ] && is_diverted "$link"; then
      undivert "$link"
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
