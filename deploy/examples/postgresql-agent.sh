#!/bin/sh
# The path of ocf:quorate:postgresql in earlier releases. Sites link it as ocf:rejoin:pgsqlms.
exec "$(dirname "$(realpath "$0")")/../ocf/quorate/postgresql" "$@"
