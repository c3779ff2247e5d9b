#!/bin/bash
### BEGIN INIT INFO
# Provides: twin-script
# Default-Start: 2 3 4 5
# Default-Stop: 0 1 6
# Short-Description: Records its calls
### END INIT INFO
# An LSB script that records its calls. The unit twin-unit.service calls it with a second argument.
. /usr/local/lib/twin/record.sh

name=${2:-script}
begin_call resource "$name" "$1"
obey "$name" "$1"
case $1 in
start) take_time && echo started >"/run/twin/$name" ;;
stop) take_time && : >"/run/twin/$name" ;;
status) [ -s "/run/twin/$name" ] || end_call 3 ;;
*) end_call 3 ;;
esac
end_call $?
