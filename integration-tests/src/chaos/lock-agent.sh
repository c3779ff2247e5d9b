#!/bin/sh
# Lock: a resource that holds an exclusive lock on a file that all nodes share. The lock lasts as
# long as its process. A start that finds the lock taken records a conflict, because the resource
# would have been active twice.
#
# Chaos runs inject faults by writing "fail" or "hang" to $faults/NODE/ACTION.
#
# Licence: Apache-2.0. Follows the OCF Resource Agent API 1.1.

OCF_SUCCESS=0 OCF_ERR_GENERIC=1 OCF_ERR_UNIMPLEMENTED=3 OCF_NOT_RUNNING=7
TAKEN=75

file=$OCF_RESKEY_file faults=$OCF_RESKEY_faults
node=$(uname -n)
pid_file=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE.pid

reason() { echo "ocf-exit-reason:$*" >&2; }

meta_data() {
	cat <<'END'
<?xml version="1.0"?>
<resource-agent name="Lock" version="1.0">
<version>1.0</version>
<longdesc lang="en">Holds an exclusive lock on a file.</longdesc>
<shortdesc lang="en">A lock (for tests)</shortdesc>
<parameters>
<parameter name="file" unique="1" required="1">
<longdesc lang="en">The file.</longdesc>
<shortdesc lang="en">file</shortdesc>
<content type="string"/>
</parameter>
<parameter name="faults" unique="0" required="1">
<longdesc lang="en">Directory with the injected faults of each node.</longdesc>
<shortdesc lang="en">faults</shortdesc>
<content type="string"/>
</parameter>
</parameters>
<actions>
<action name="start" timeout="20s"/>
<action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="10s" depth="0"/>
<action name="meta-data" timeout="5s"/>
</actions>
</resource-agent>
END
}

# True if the process in the pid file holds the lock. "flock" execs "tail" once it has the lock.
is_held() {
	pid= command=
	{ read -r pid <"$pid_file"; } 2>/dev/null
	[ -n "$pid" ] && { read -r command <"/proc/$pid/cmdline"; } 2>/dev/null
	case $command in tail*"$file") return 0 ;; esac
	return 1
}

monitor() {
	is_held && return $OCF_SUCCESS
	return $OCF_NOT_RUNNING
}

start() {
	is_held && return $OCF_SUCCESS
	setsid flock --exclusive --nonblock --conflict-exit-code $TAKEN --no-fork "$file" tail -f "$file" </dev/null >/dev/null 2>&1 &
	echo $! >"$pid_file"
	until is_held; do
		if ! kill -0 $! 2>/dev/null; then
			wait $!
			[ $? = $TAKEN ] && echo "$(date -u +%FT%TZ) $OCF_RESOURCE_INSTANCE was started on $node while it ran elsewhere" >>"$file.conflicts"
			reason "$file cannot be locked"
			return $OCF_ERR_GENERIC
		fi
		sleep 0.02
	done
	return $OCF_SUCCESS
}

stop() {
	while is_held; do
		kill -KILL "$pid" 2>/dev/null
		sleep 0.02
	done
	return $OCF_SUCCESS
}

# Applies the fault that is currently injected for this node and action, if any.
apply_fault() {
	fault=
	{ read -r fault <"$faults/$node/$1"; } 2>/dev/null
	case $fault in
		hang) while [ -e "$faults/$node/$1" ]; do sleep 0.1; done ;;
		fail)
			reason "injected failure"
			exit $OCF_ERR_GENERIC
			;;
	esac
}

case $1 in
	start | stop | monitor)
		apply_fault "$1"
		"$1"
		;;
	meta-data) meta_data ;;
	*) exit $OCF_ERR_UNIMPLEMENTED ;;
esac
exit $?
