#!/bin/sh
# The path of helpers/postgresql-rejoin in earlier releases.
exec "$(dirname "$(realpath "$0")")/../ocf/helpers/postgresql-rejoin" "$@"
