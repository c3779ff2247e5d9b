#!/bin/bash
# An SSH command for `quorate takeover --ssh`. It kills the takeover when, in the step STEP, the
# call CALL is sent to node3. The other nodes may receive that call, and node3 does not.
# usage: interrupting-ssh.sh STEP CALL NODE COMMAND...
step=$1 call=$2
shift 2
[ "$1" = node3 ] || exec ssh "$@"
perl -e '
  my ($step, $call, $takeover) = @ARGV;
  $| = 1;
  while (<STDIN>) {
    if ($isInStep && /^\{"call":"$call"/) { kill "KILL", $takeover; exit }
    $isInStep ||= /"step":"$step"/;
    print;
  }' "$step" "$call" $PPID | ssh "$@"
