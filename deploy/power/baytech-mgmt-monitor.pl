#!/bin/sh
# Compatibility wrapper for a command of the 2007 PVFS2 setup. See README.md in this directory.
self=$(readlink -f "$0")
exec "${QUORATE_POWER:-${self%/deploy/*}/bin/quorate-power}" "${0##*/}" "$@"
