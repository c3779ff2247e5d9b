#!/bin/sh
# Usage: install-rpm.sh FILE [--allow-downgrade]
set -eu
file=$1
downgrade=${2-}

if grep -Eq '^ID(_LIKE)?=.*suse' /etc/os-release; then
  zypper --non-interactive install --allow-unsigned-rpm ${downgrade:+--oldpackage} "$file"
elif [ -z "$downgrade" ] && rpm --query --quiet quorate; then
  dnf --assumeyes upgrade "$file" # `dnf install` would also downgrade
else
  dnf --assumeyes install "$file"
fi
# Both tools report success when they skip an older package
if [ "$(rpm --query quorate)" != "$(rpm --query --package "$file")" ]; then
  echo "A newer version is installed. To roll back, set quorate_allow_downgrade." >&2
  exit 1
fi
