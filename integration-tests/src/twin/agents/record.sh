# Functions for the recording agents. Each subject has one log, which call-log.ts reads.
TWIN=/var/lib/twin

# begin_call KIND SUBJECT ACTION [NAME=VALUE...]
begin_call() {
  local IFS=$'\t' fields=("${@//$'\n'/\\n}")
  CALL=$$.$EPOCHREALTIME LOG=$TWIN/calls/$1-${2//\//_}
  printf 'begin\t%s\t%s\t%s\n' "$CALL" "$EPOCHREALTIME" "${fields[*]//$'\t'/\\t}" >>"$LOG"
}

# end_call EXIT-CODE
end_call() {
  printf 'end\t%s\t%s\t%s\n' "$CALL" "$EPOCHREALTIME" "$1" >>"$LOG"
  exit "$1"
}

# Appends the variables whose names begin with $1 to the array `variables`.
collect() {
  local name names
  eval "names=(\"\${!$1@}\")"
  for name in "${names[@]}"; do variables+=("$name=${!name}"); done
}

# Does what the scenario has ordered for the next call: obey SUBJECT ACTION. An order is
# "EXIT-CODE SECONDS once|always". With the exit code "work", the call continues after the delay.
obey() {
  local file=$TWIN/orders/$1.$2 code seconds repeat
  [ -s "$file" ] || return 0
  read -r code seconds repeat <"$file"
  [ "$repeat" = always ] || : >"$file"
  sleep "$seconds"
  [ "$code" != work ] || return 0
  echo "ocf-exit-reason:$2 was told to fail" >&2
  end_call "$code"
}

# Makes a call last long enough for independent calls to overlap.
take_time() { sleep 0.12; }
