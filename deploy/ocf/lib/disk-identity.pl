# Identifies the file system on a disk, so that the cluster can allow one holder for each. Part of
# file-system.pl. Licence: Apache-2.0.
#
# A report is one line on stdout; libs/ocf/src/disk-use.ts reads it. A start mounts only the file
# system whose report it was granted. Another cluster manager neither asks for reports nor grants.
use strict;

our ($OCF_ERR_GENERIC, $OCF_ERR_INSTALLED, $OCF_OTHER_DISK);

my $LOOKUP_MS = 2_000;
# util-linux: blkid(8).
my ($BLKID_NOT_FOUND, $BLKID_AMBIGUOUS) = (2, 8);
my ($UUID_LENGTH_MAX, $VALUE_LENGTH_MAX) = (128, 256);
my %IS_CLUSTERED = map { $_ => 1 } qw(gfs2 ocfs2);
# File systems that neither a mount nor fsck can change.
my %IS_IMMUTABLE = map { $_ => 1 } qw(cramfs erofs iso9660 romfs squashfs);
# File systems that a read-only mount does not change. ext3 and ext4 are not among them even with
# noload, because they still delete the files that were open at the last unmount.
my %HAS_PASSIVE_READER = map { $_ => 1 } qw(exfat ext2 udf vfat);

my $is_reported;
# The UUID of a file system that needs no holder, and so has an empty report.
my $unreported_uuid = '';

# Exits without a change unless the file system on the device is the required one, and the start was
# granted it. Returns its report, or ''. $is_prepared is true if the device's cached blocks have
# been dropped.
sub require_grant {
    my ($device, $is_prepared) = @_;
    return '' if !$ENV{QUORATE_REPORT_DISK};
    unlink report_file(), number_file();
    my $report = '';
    if ($is_prepared || may_have_signature($device)) {
        my $run = sub { read_in_time($device, @_) };
        $run->('blockdev', '--flushbufs', $device) if !$is_prepared;
        $report = describe_disk($device, parameter('fstype'), $run, wants_read_only());
    }
    my $granted = manager_says('quorate_disk');
    refuse_unidentified($device) if !defined $report && ($granted ne '' || required_uuid() ne '');
    require_same_disk($OCF_ERR_INSTALLED, $device, $report);
    return '' if !length $report;
    my $is_granted = $granted eq '' || $granted eq $report;
    # The cluster must not take an older copy for the resource's disk; see renew_number.
    print_report($report) if !$is_granted || !minimum_number();
    return $report if $is_granted;
    finish($OCF_OTHER_DISK, "the cluster has yet to allow the file system on $device");
}

# blkid finds as little on a dead disk as on an empty one.
sub refuse_unidentified {
    my ($device) = @_;
    finish($OCF_ERR_GENERIC, "blkid cannot identify a file system on $device",
        can_read_block($device) ? 'refusal' : 'disk');
}

# Exits with $code if the file system lacks the UUID that the cluster requires. undef is no report.
sub require_same_disk {
    my ($code, $device, $report) = @_;
    my $wanted = required_uuid();
    return if !defined $report || $wanted eq '';
    my $found = $report =~ /^uuid=(\S+)/ ? $1 : $unreported_uuid;
    return if $found eq $wanted;
    finish($code, "$device has another file system (" . ($found eq '' ? 'no UUID' : "UUID $found")
        . ') than ' . base_name() . " has last had (UUID $wanted). " . disk_remedy(), 'refusal');
}

sub required_uuid {
    return manager_says('quorate_disk_required') =~ s/^uuid=//r;
}

sub disk_remedy {
    return 'Attach the right disk, or run `quorate resource accept-disk ' . base_name() . '`';
}

# True for an image, or for a device under a type that need not have one, such as a Lustre target.
sub may_have_signature {
    my ($device) = @_;
    return 0 if is_bind_mount() || has_option('offset');
    return $device =~ m{^/dev/} || ($device =~ m{^/} && has_option('loop'));
}

# Reports the file system of a mount. A recurring monitor repeats the last report, since it must not
# wait for the disk. Only a successful reading is kept, so the next monitor repeats a failed one.
# Returns the report, '' if the mount needs none, or undef if it is not known.
sub report_mount {
    my ($mount) = @_;
    return undef if !$ENV{QUORATE_REPORT_DISK};
    return '' if !holds_disk($mount);
    my $key = report_key($mount);
    my ($report) = (read_file(report_file()) // '') =~ /^\Q$key\E(.*)/s;
    if (!defined $report || !is_recurring()) {
        my $run = sub {
            my @words = @_;
            return ask_disk($ARGV[0] eq 'start' ? left_ms() : $LOOKUP_MS, sub { become(@words) });
        };
        my $is_read_only = wants_read_only() && is_read_only($mount);
        my $found = describe_disk($mount->{source}, $mount->{fstype}, $run, $is_read_only);
        $report = $found || ($report // $found);
        keep_report($mount, $report) if defined $found;
    }
    print_report($report) if length $report;
    return $report;
}

# Fails a probe that finds another file system than the recorded one, or an older copy of it.
sub verify_for_monitor {
    my ($mount, $report) = @_;
    require_same_disk($OCF_ERR_GENERIC, $mount->{source}, $report) if !is_recurring();
    report_number($mount) if length $report;
}

# The same for a start that finds the directory mounted. It also fails if it cannot tell.
sub verify_for_adoption {
    my ($mount) = @_;
    my $report = report_mount($mount);
    refuse_unidentified($mount->{source})
        if !defined $report && (required_uuid() ne '' || minimum_number());
    require_same_disk($OCF_ERR_GENERIC, $mount->{source}, $report);
    renew_number($mount, $report // '', 0);
}

sub keep_report {
    my ($mount, $report) = @_;
    write_state(report_file(), report_key($mount) . $report);
}

sub report_key {
    my ($mount) = @_;
    return join("\0", record_of($mount), superblock_of($mount) // '', is_read_only($mount), '');
}

sub report_file {
    return record_file() =~ s/mount\z/disk/r;
}

sub is_read_only {
    my ($mount) = @_;
    return $mount->{fs_options} =~ /^ro\b/ ? 1 : 0;
}

# Prints only an action's first report. Unbuffered, because a child process would print the buffer
# again, and a timeout would lose it.
sub print_report {
    my ($report) = @_;
    syswrite STDOUT, "quorate-disk: $report\n" if !$is_reported++;
}

# Returns the report for a device, '' if it has no UUID or needs no holder, or undef if it could not
# be read. $fstype is the expected type. $run runs a program.
sub describe_disk {
    my ($device, $fstype, $run, $is_read_only) = @_;
    my ($uuid, $type) = read_signature($device, $fstype, $run) or return undef;
    $unreported_uuid = uuid_word($uuid);
    return '' if $uuid eq '' || $IS_IMMUTABLE{$type};
    # fsck.btrfs does nothing.
    my $is_checked = needs_fsck() && !has_option('loop')
        && !($type eq 'btrfs' && parameter('fstype') =~ /^(?:btrfs)?\z/);
    my $is_passive = $HAS_PASSIVE_READER{$type} || ($type eq 'xfs' && has_option('norecovery'));
    return '' if $is_read_only && $is_passive && !$is_checked;
    my @fields = (
        [wwid => wwid_of($device)],
        [subvolume => $type eq 'btrfs' && !$is_checked ? subvolume_name() : ''],
        [clustered => $IS_CLUSTERED{$type} && !$is_checked ? 'yes' : ''],
        [copies => is_true(parameter('uuid_is_shared')) ? 'yes' : ''],
        ['per-node' => is_true(parameter('force_clones')) ? 'yes' : ''],
    );
    return join(' ', 'uuid=' . uuid_word($uuid),
        map { "$_->[0]=" . as_word($_->[1], $VALUE_LENGTH_MAX) } grep { $_->[1] ne '' } @fields);
}

# Returns the UUID and the type that are on the disk. Each is '' if the disk has none. Returns an
# empty list if the disk could not be read.
sub read_signature {
    my ($device, $fstype, $run) = @_;
    my @words = qw(blkid -p -o export -s UUID -s TYPE);
    my ($code, $text) = $run->(@words, qw(-u filesystem --), $device);
    # The remains of an earlier file system do not keep mount from using the configured type.
    ($code, $text) = $run->(@words, '-n', parameter('fstype'), '--', $device)
        if ($code // 0) == $BLKID_AMBIGUOUS && parameter('fstype') ne '';
    return if !defined $code || ($code != 0 && $code != $BLKID_NOT_FOUND);
    my %tag = $code == 0 ? $text =~ /^(UUID|TYPE)=(.*)$/mg : ();
    # blkid also finds nothing after an I/O error.
    return if !%tag && must_have_signature($fstype);
    return map { $tag{$_} // '' } qw(UUID TYPE);
}

sub must_have_signature {
    my ($fstype) = @_;
    return 0 if has_option('offset');
    return $fstype =~ /^(?:auto)?\z/ || is_disk_type($fstype);
}

sub wants_read_only {
    my ($last) = reverse parameter('options') =~ /(?:^|,)\s*(r[ow])\s*(?=,|\z)/g;
    return ($last // '') eq 'ro';
}

sub subvolume_name {
    my %option = subvolume_options();
    return "/$option{subvol}" =~ tr{/}{}sr =~ s{(?<=.)/\z}{}r if length $option{subvol};
    return $option{subvolid} // 'default';
}

# Returns the WWID of a LUN, with the number of the partition, or ''. Only the forms that are
# unique worldwide count: the virtual disks of different machines often share a serial number.
sub wwid_of {
    my ($device) = @_;
    my $folder = block_device({ source => $device, device => 'unknown' });
    my ($partition) = (read_file("$folder/partition") // '') =~ /(\d+)/;
    $folder .= '/..' if defined $partition;
    my ($name) = grep { defined } map { read_file("$folder/$_") } qw(dm/uuid wwid device/wwid);
    # dm-multipath writes 3 for "naa." and 2 for "eui.".
    my ($mapped, $id) = ($name // '') =~
        /^(?:(?:part(\d+)-)?mpath-(?:[23]|eui\.)|naa\.|eui\.)([0-9a-f]{16,})$/i or return '';
    return '' if $id !~ /[^0]/;
    return join('-', lc $id, $partition // $mapped // ());
}

sub uuid_word {
    my ($uuid) = @_;
    return as_word($uuid, $UUID_LENGTH_MAX);
}

sub as_word {
    my ($text, $length_max) = @_;
    return substr($text =~ s{([^\w./:@+-])}{sprintf('%%%02X', ord $1)}ager, 0, $length_max);
}

1;
