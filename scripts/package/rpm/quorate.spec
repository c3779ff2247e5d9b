# A template for scripts/package/rpm.ts, which has prepared all files.

# Pack the files as they are
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
# Formats that the rpm 4.14 of RHEL 8 and SLES 15 reads, also in FIPS mode: gzip and SHA-256
%global _binary_payload w6.gzdio
%global _binary_filedigest_algorithm 8
# Make the build reproducible
%global _buildhost quorate.invalid
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1
# Generate requirements only from ELF files. The bundled libraries provide nothing to others.
%global __requires_exclude ^(perl|python|nodejs|npm|/usr/bin/(env|node))
%global __provides_exclude_from ^/usr/lib/quorate-package/

Name: quorate
Version: @VERSION@
Release: 1
Summary: High-availability cluster manager
License: Apache-2.0
Group: Productivity/Clustering/HA
Packager: @MAINTAINER@

Provides: bundled(nats-server) = @NATS_VERSION@
Provides: bundled(nodejs) = @NODE_VERSION@
Requires: systemd >= 239
Requires: (iproute or iproute2)
Requires: psmisc, util-linux, coreutils, diffutils, findutils, grep, sed
Requires: /usr/bin/perl, perl(Fcntl), perl(POSIX), perl(strict), perl(warnings)
Recommends: e2fsprogs, kmod, resource-agents

%description
Quorate keeps services running when machines fail: it detects a lost node,
fences it, and starts its resources on another node. It accepts Pacemaker's
configuration, resource agents and fence agents, and reports events by mail,
webhooks, NATS and gRPC.

The package includes the Node.js runtime and the nats-server that it needs.

%install
cp -al '%{quorate_files}/.' '%{buildroot}'

%pre
@CHECK@

# Only at the end of the transaction has rpm removed the files of the previous version
%posttrans
set -e
# zypper also runs this script for a refused package, if the user ignores the failure
grep -qF '"version": "@NPM_VERSION@"' /usr/lib/quorate-package/package.json || exit 0

@ACTIVATE@

%preun
set -e
[ "$1" = 0 ] || exit 0

@REMOVAL@

prepare_removal
echo "Settings and data stay in /etc/quorate and /var/lib/quorate."

%postun
set -e
[ "$1" = 0 ] || exit 0

@REMOVAL@

is_running || remove_programs

%triggerin -- fapolicyd
# A machine may be hardened after Quorate was installed
trust=/usr/lib/quorate/deploy/host/fapolicyd-trust
[ ! -x $trust ] || $trust || :

%triggerin -- pacemaker, pacemaker-cli, corosync
# rpm has no diversions, so these packages overwrite the tools that a takeover has installed
tools=/usr/lib/quorate/deploy/crm-tools/install.sh
[ ! -x $tools ] || $tools --repair >/dev/null || :

%triggerpostun -- pacemaker, pacemaker-cli, corosync
# Removing one of these packages deletes the tools that a takeover has installed
tools=/usr/lib/quorate/deploy/crm-tools/install.sh
[ ! -x $tools ] || $tools --repair >/dev/null || :

%files
@FILES@

%changelog
* @DATE@ @MAINTAINER@ - @VERSION@-1
- See NEWS.md.
