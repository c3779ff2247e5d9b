# A lock held by a background process, so that it is lost when the owner's node is switched off,
# like an address or a mount. Sourced by the demo agents. Licence: Apache-2.0.
#
# Set $lock_file and $owner (this node and resource) before calling. $lock_file contains "OWNER PID"
# of the process that holds the flock.

HOLDER_SECONDS=2147483647

# Sets $holder_owner and $holder_pid; false when nobody holds the lock.
read_holder() {
	holder_owner= holder_pid=
	{ read -r holder_owner holder_pid <"$lock_file"; } 2>/dev/null
	case $holder_pid in '' | *[!0-9]*) return 1 ;; esac
	holder_command=
	{ read -r holder_command <"/proc/$holder_pid/cmdline"; } 2>/dev/null
	case $holder_command in *sleep*$HOLDER_SECONDS) return 0 ;; esac
	return 1
}

# True if $owner holds the lock.
is_held() { read_holder && [ "$holder_owner" = "$owner" ]; }

# Takes the lock, unless somebody holds it.
take_hold() {
	exec 9<>"$lock_file" || return 1
	flock -n 9
	case $? in
		0) ;;
		1) read_holder; return 1 ;;
		126 | 127)
			reason "flock cannot be run"
			exit $OCF_ERR_INSTALLED
			;;
		*)
			reason "$lock_file cannot be locked"
			exit $OCF_ERR_GENERIC
			;;
	esac
	setsid sleep $HOLDER_SECONDS </dev/null >/dev/null 2>&1 &
	echo "$owner $!" >"$lock_file"
	exec 9>&-
	# Wait until the child has exec'd "sleep", which is how read_holder recognises it.
	tries=0
	until read_holder; do
		if [ $((tries += 1)) -gt 500 ]; then
			reason "no process can be started that holds $lock_file"
			exit $OCF_ERR_GENERIC
		fi
		sleep 0.005
	done
}

# Releases the lock if $owner holds it.
release_hold() {
	while is_held; do
		kill -KILL "$holder_pid" 2>/dev/null
		sleep 0.01
	done
	return 0
}
