#!/bin/sh
# A fake of mpathpersist for one disk with SCSI-3 persistent reservations. Source: mpathpersist(8)
# and SPC-4. The disk's directory holds `keys/KEY` with the name of the registered machine,
# `reservation` with the holder's key, and `journal`, to which each change of the keys is appended.
RESERVATION_CONFLICT=6

for word; do
  case $word in
  -k | -r | --register | --reserve | --preempt-abort) command=$word ;;
  --param-rk=*) own=${word#*=} ;;
  --param-sark=*) other=${word#*=} ;;
  /*) cd "${word%/*}" || exit 1 ;;
  esac
done
exec 9> lock && flock 9
machine=$(hostname)

require_own_key() {
  [ "$(cat "keys/$own")" = "$machine" ] || exit $RESERVATION_CONFLICT
}

case $command in
-k)
  echo "  PR generation=0x1, registered reservation keys follow:"
  ls keys | sed 's/^/    0x/'
  ;;
-r)
  [ ! -e reservation ] || printf '  Reservation follows:\n   Key = 0x%s\n' "$(cat reservation)"
  ;;
--register)
  echo "$machine" > "keys/$other"
  echo "register key $other on $machine" >> journal
  ;;
--reserve)
  require_own_key
  [ ! -e reservation ] || exit $RESERVATION_CONFLICT
  echo "$own" > reservation
  ;;
--preempt-abort)
  require_own_key
  rm "keys/$other" || exit $RESERVATION_CONFLICT
  [ "$(cat reservation)" != "$other" ] || echo "$own" > reservation
  echo "remove key $other" >> journal
  ;;
*) exit 1 ;;
esac
