# Parameters and actions shared by the file system agents. Licence: Apache-2.0.
#
# An unresponsive disk must neither block an action nor be mistaken for an unmounted one. So the
# mount table in /proc is authoritative, and all access to a device or mount runs in a child process
# with a timeout. Only `start` and `validate-all` validate the parameters, so that a misconfigured
# resource can still be stopped.
use strict;

our ($OCF_SUCCESS, $OCF_ERR_GENERIC, $OCF_ERR_INSTALLED, $OCF_ERR_CONFIGURED, $OCF_NOT_RUNNING);
our ($OCF_STOP_BLOCKED, $STALL_MS);

BEGIN {
    my $folder = __FILE__ =~ s{[^/]*\z}{}r;
    require "$folder$_.pl"
        for qw(agent mounts mount-record mount-owner mount-covers mount-users),
        qw(attributes disk-holders disk-identity disk-number disk-paths disk-programs),
        qw(disk-watch foreign-directories other-agents);
}

# File systems that several nodes may mount at once.
my %FOR_ALL_NODES = map { $_ => 1 } qw(
    aznfs ceph cifs cvfs efs gfs2 glusterfs lustre nfs nfs4 none ocfs2 overlay overlayfs smbfs tmpfs
);
# File systems that write to the disk even when mounted read-only.
my %REPLAYS_JOURNAL = map { $_ => 1 } qw(ext3 ext4 ext4dev jfs reiser4 reiserfs xfs);
my %HAS_NO_DISK = map { $_ => 1 } qw(
    aznfs ceph cifs cvfs efs glusterfs lustre nfs nfs4 none overlay overlayfs rozofs smbfs tmpfs zfs
);
# File systems that recover on mount, or that several nodes share, and so need no fsck.
my %NEEDS_NO_FSCK = map { $_ => 1 } keys %HAS_NO_DISK, keys %REPLAYS_JOURNAL,
    qw(fat gfs2 nss ocfs2 vfat);
my %IS_REMOTE = map { $_ => 1 } qw(aznfs cifs efs nfs nfs4 smbfs);
my %TURNS_READ_ONLY = map { $_ => 1 } qw(btrfs ext2 ext3 ext4 f2fs jfs nilfs2 vfat);
my %KERNEL_NAME = (aznfs => 'nfs', efs => 'nfs4', glusterfs => 'fuse', rozofs => 'fuse');

my $BLOCK_BYTES = 4_096;
my $FAST_STOP_MS = 6_000;
my $FIND_USERS_MS = 2_000;
my $NOTICE_MS = 5_000;
my $PATHS_MS = 5_000;
my ($PAUSE_MS_FIRST, $PAUSE_MS_MAX, $LAST_MS) = (5, 250, 200);
# Linux: errno(3), fsck(8).
my ($EACCES, $FSCK_FAILED) = (13, 4);
# Private exit codes of child processes, chosen not to clash with those of any program.
my ($IS_DIRECTORY, $IS_MISSING, $NO_DIRECTORY) = (100, 101, 102);

# The current agent's extra checks; see file_system_agent.
my ($validate_more, @monitor_more);

# Builds the agent definition for `serve`. $own has name, short, long and optionally:
#   parameters    additional parameters
#   validate      sub that fails the action if this node can never run the resource
#   monitor       sub that takes the mount and fails the action if the file system has failed
sub file_system_agent {
    my ($own) = @_;
    chdir '/'; # so that this process does not keep a mount busy
    $validate_more = $own->{validate};
    @monitor_more = grep { defined } $own->{monitor};
    return {
        %$own,
        version => '1.0',
        parameters => [parameters(), @{ $own->{parameters} // [] }],
        actions => [actions()],
    };
}

sub parameters {
    return (
        {
            name => 'device',
            type => 'string',
            required => 1,
            short => 'device to mount',
            long => 'A block device, -L LABEL, -U UUID, LABEL=, UUID=, PARTLABEL=, PARTUUID=, the '
                . 'address of a network file system, or the directory of a bind mount.',
        },
        {
            name => 'directory',
            type => 'string',
            required => 1,
            short => 'mount point',
            long => 'The mount point. It is created if it is missing.',
        },
        {
            name => 'fstype',
            type => 'string',
            short => 'file system type',
            long => 'The type of the file system, none for a bind mount. When it is left out, '
                . 'mount finds it, and fsck runs before.',
        },
        { name => 'options', type => 'string', short => 'mount options, such as noatime,nodev' },
        {
            name => 'statusfile_prefix',
            type => 'string',
            default => '.Filesystem_status/',
            short => 'start of the name of the file that OCF_CHECK_LEVEL 20 writes',
        },
        {
            name => 'run_fsck',
            type => 'string',
            default => 'auto',
            short => 'whether fsck runs before the mount',
            long => 'auto: for types that need it; force: always; no: never.',
        },
        {
            name => 'fast_stop',
            type => 'boolean',
            default => 'no',
            short => 'give up a stop after 6 seconds',
        },
        {
            name => 'force_clones',
            type => 'boolean',
            default => 'false',
            short => 'run as a clone with any type',
            long => 'Clones of a file system that only one node may mount are refused. Set this '
                . 'when each node has a disk of its own.',
        },
        {
            name => 'uuid_is_shared',
            type => 'boolean',
            default => 'false',
            short => 'the disk is a copy of another one',
            long => 'The cluster lets one resource at a time mount a file system, which it '
                . 'recognizes by its UUID. Set this for a copy or snapshot that has the UUID of '
                . 'its original. Two devices with the same WWID still count as one.',
        },
        {
            name => 'force_unmount',
            type => 'string',
            default => 'true',
            short => 'end the processes that use the file system',
            long => 'false: a stop fails while there are any. true and safe are the same here. '
                . 'The modifiers [no]move, [no]xargs and [no]ps may follow after commas, and mean '
                . 'true by themselves. They have no other effect: the mount is never moved.',
        },
        {
            name => 'term_signals',
            type => 'string',
            default => 'TERM',
            short => 'signals for these processes in the first half of the time for a stop',
        },
        {
            name => 'kill_signals',
            type => 'string',
            default => 'KILL',
            short => 'signals for these processes in the second half',
        },
        {
            name => 'signal_delay',
            type => 'string',
            default => '1',
            short => 'seconds until they are signalled again',
        },
        {
            name => 'san_check',
            type => 'boolean',
            short => 'whether a monitor fails when the disk cannot be reached',
            long => 'Unset: each monitor reads a block, and fails after an I/O error, but not when '
                . 'the disk hangs. no: it reads nothing. '
                . 'yes: each monitor checks that the disk can be reached. With dm-multipath it '
                . 'fails when no path works, even if requests would be queued until one returns. '
                . 'From other disks, and where the state of the paths is not known, it reads a block '
                . 'directly (O_DIRECT). No answer within the time of the monitor is a failure. '
                . 'Without effect for network file systems.',
        },
    );
}

sub actions {
    return (
        { name => 'start', timeout => '60s', run => \&start },
        { name => 'stop', timeout => '60s', run => \&stop },
        monitor_of(0),
        monitor_of(10),
        monitor_of(20),
        { name => 'status', timeout => '40s', run => \&status },
        { name => 'validate-all', timeout => '5s', run => \&validate },
    );
}

sub monitor_of {
    my ($depth) = @_;
    return {
        name => 'monitor',
        timeout => '40s',
        interval => '20s',
        depth => $depth,
        run => \&monitor,
    };
}

sub start {
    validate();
    refuse_clone();
    wait_for_unfinished(uptime_ms() + left_ms());
    my $directory = mount_point() // finish($OCF_ERR_CONFIGURED, 'directory leads to /');
    my @mounts = mounted_at($directory);
    return adopt($mounts[-1]) if @mounts;
    refuse_mounted_disk($directory);
    my ($below) = grep { is_within($_->{directory}, $directory) } read_mounts();
    finish($OCF_ERR_GENERIC, "a mount on $directory would hide the one on $below->{directory}",
        'refusal') if defined $below;

    my ($device, $is_disk, $report) = identify_device();
    check_disk($device) if $is_disk && needs_fsck();
    mount_device($device, $directory);
    accept_mount($directory, $report);
    return $OCF_SUCCESS;
}

# Fails a start if the disk is mounted on another directory of this node.
sub refuse_mounted_disk {
    my ($directory) = @_;
    refuse_foreign_directories($OCF_ERR_GENERIC, $directory, uptime_ms() + left_ms(),
        recorded_disk(), configured_disk());
    # Without a record, the stop after a failed start has no reason to touch the disk.
    forget_mount() if !grep { is_held($_) || mounted_at($_->{directory}) } recorded_disk();
}

# Exits unless the start may mount the device. Returns its path, whether it is a block device, and
# its report.
sub identify_device {
    my $device = find_device();
    my $is_disk = is_disk($device);
    prepare_disk($device) if $is_disk;
    return ($device, $is_disk, require_grant($device, $is_disk));
}

# Records the mount that this start has made, and exits if it is an older copy.
sub accept_mount {
    my ($directory, $report) = @_;
    my ($mount) = reverse mounted_at($directory) or return;
    record_mount($mount);
    keep_report($mount, $report) if $report ne '';
    renew_number($mount, $report, 1);
}

# Starts on an existing mount, but only if it is certain to be ours.
sub adopt {
    my ($mount) = @_;
    refuse_other_subvolume($mount);
    require_owner($mount, 'ours');
    record_mount($mount);
    verify_for_adoption($mount);
    return examine($mount);
}

# Fails a start unless `owner_of` gives one of the accepted answers.
sub require_owner {
    my ($mount, @accepted) = @_;
    my ($owner, $device) = (owner_of($mount), parameter('device'));
    return if grep { $_ eq $owner } @accepted;
    my $found = "$mount->{directory} has $mount->{source} ($mount->{fstype}) mounted";
    finish($OCF_ERR_GENERIC, "$found instead of $device: unmount it", 'refusal')
        if $owner eq 'foreign';
    finish($OCF_ERR_GENERIC, "$found, which cannot be identified as $device", 'refusal');
}

sub refuse_other_subvolume {
    my ($mount) = @_;
    return if !is_other_subvolume($mount);
    finish($OCF_ERR_GENERIC,
        "$mount->{directory} has another subvolume mounted, $mount->{root}: unmount it", 'refusal');
}

sub stop {
    my $limit_ms = left_ms();
    $limit_ms = least($limit_ms, $FAST_STOP_MS) if is_true(parameter('fast_stop'));
    my $until_ms = uptime_ms() + $limit_ms;
    my $directory = mount_point() // return $OCF_SUCCESS;
    my @mounts = own_mounts($directory);
    my $disk = remember_disk(@mounts);
    set_covers_aside($directory, @mounts);
    remove_status_file() if check_level() == 20 && @mounts;
    unmount_all($directory, $until_ms, @mounts);
    unmount_all($directory, $until_ms, own_mounts($directory)) while wait_for_unfinished($until_ms);
    # The disk can outlive its mount point: after `umount -l`, a bind mount or a failed stop.
    unmount_all($directory, $until_ms, recorded_disk()) if !grep { is_recorded($_) } @mounts;
    my @configured = @mounts ? () : configured_disk();
    wait_for_unrecorded($_, $until_ms) for @configured;
    unlink note_file();
    restore_covers($directory);
    refuse_foreign_directories($OCF_STOP_BLOCKED, $directory, $until_ms,
        $disk // (), recorded_disk(), @configured);
    refuse_disk_programs($OCF_STOP_BLOCKED, $until_ms, @configured);
    record_stopped();
    return $OCF_SUCCESS;
}

# Prepares a stop, and returns the mount that has our disk, or undef. Records it, because later
# actions must still know the disk if the stop fails after the unmount.
sub remember_disk {
    my (@mounts) = @_;
    my ($disk) = grep { holds_disk($_) && !is_other_subvolume($_) } @mounts;
    return undef if !defined $disk;
    record_mount($disk) if !recorded_mount();
    restore_number($disk);
    return $disk;
}

sub monitor {
    return $OCF_NOT_RUNNING if answers_search();
    my $code = status();
    unlink note_file() if $code == $OCF_NOT_RUNNING;
    return $code if $code != $OCF_SUCCESS;
    my ($mount) = reverse mounted_at(mount_point());
    return $OCF_NOT_RUNNING if !defined $mount;
    $_->($mount) for wanted_checks();
    watch_disk($mount) if holds_disk($mount) && !is_look();
    return $OCF_SUCCESS;
}

# Returns the extra monitor checks. Each exits with an error if the file system has failed.
sub wanted_checks {
    my %of_level = (0 => [], 10 => [\&read_disk], 20 => [\&write_status_file]);
    my $of_level = $of_level{check_level()};
    finish($OCF_ERR_CONFIGURED, 'OCF_CHECK_LEVEL must be 0, 10 or 20: ' . check_level())
        if !defined $of_level;
    my @of_san = is_true(parameter('san_check')) ? \&check_san : ();
    return (@monitor_more, @of_san, @$of_level);
}

sub status {
    my $directory = mount_point() // return $OCF_NOT_RUNNING;
    if (my ($mount) = reverse own_mounts($directory)) {
        record_if_ours($mount);
        my $report = report_mount($mount);
        refuse_other_subvolume($mount);
        refuse_cover($mount);
        verify_for_monitor($mount, $report);
        return examine($mount);
    }
    wait_for_unfinished(0);
    confirm_stopped($directory);
    return $OCF_NOT_RUNNING;
}

sub refuse_cover {
    my ($mount) = @_;
    my $directory = $mount->{directory};
    my ($cover) = grep { $_->{parent} == $mount->{id} } mounted_at($directory) or return;
    finish(held_code(), "$cover->{source} is mounted over $mount->{source} on $directory");
}

# The mount may have been made by hand, or by an older version.
sub record_if_ours {
    my ($mount) = @_;
    record_mount($mount) if is_recorded($mount) || owner_of($mount) eq 'ours';
}

# If this is a look that seeks a file system, prints the answer and returns true.
sub answers_search {
    my $sought = manager_says('quorate_disk_sought');
    return 0 if $sought eq '' || !is_look();
    require(__FILE__ =~ s{[^/]*\z}{disk-search.pl}r);
    report_search($sought);
    return 1;
}

sub is_recurring {
    return manager_says('interval') ? 1 : 0;
}

# Fails the action if the disk has outlived its mount point. No stop follows a probe that says
# "not running", so another node would mount the disk.
sub confirm_stopped {
    my ($directory, $was_mounted) = @_;
    # A recurring monitor has failed either way, so waiting would only delay the recovery.
    # A look must answer quickly, and a probe that waits follows its finding.
    my $until_ms = is_recurring() || is_look() ? 0 : uptime_ms() + left_ms();
    my $disk = configured_disk();
    for my $mount (recorded_disk()) {
        my ($copy) = own_copies([read_mounts()], $directory, $mount);
        finish(held_code(), "$copy->{source} is mounted on $copy->{directory}, not $directory")
            if defined $copy;
        # A later mount may be that of another node on the same kernel, after a move by hand.
        my $is_checked_below = defined $disk && $disk->{device} eq $mount->{device};
        wait_for_release($mount, $until_ms) if !($is_checked_below && is_mounted_anew($mount));
    }
    refuse_foreign_directories(held_code(), $directory, $until_ms, recorded_disk(), $disk // ());
    wait_for_unrecorded($disk, $until_ms) if defined $disk;
    # The release of a disk that was just unmounted has shown that no program holds it.
    refuse_disk_programs(held_code(), $until_ms, $disk // ()) if !$was_mounted;
    record_stopped($disk && $disk->{source});
}

sub validate {
    finish($OCF_ERR_CONFIGURED, 'device is not set') if parameter('device') eq '';
    finish($OCF_ERR_CONFIGURED, 'directory is not set, or is /') if !has_place();
    for my $signal (map { split ' ', parameter($_) } qw(term_signals kill_signals)) {
        finish($OCF_ERR_CONFIGURED, "there is no signal $signal")
            if $signal !~ /^\d+\z/ && !exists $SIG{$signal =~ s/^SIG//r};
    }
    finish($OCF_ERR_CONFIGURED, 'signal_delay is not a number of seconds')
        if parameter('signal_delay') !~ /^\d+(?:\.\d+)?\z/;
    $validate_more->() if defined $validate_more;
    return $OCF_SUCCESS;
}

# True if `directory` is set and is not /, which the cluster must never manage.
sub has_place {
    return parameter('directory') =~ m{[^/]};
}

# True if a stop may signal the processes that use the mount. The last explicit value wins.
sub kills_users {
    my ($explicit, $has_modifier);
    for my $word (lc(parameter('force_unmount')) =~ /[^,\s]+/g) {
        if (is_true($word) || $word eq 'safe') {
            $explicit = 1;
        } elsif ($word =~ /^(?:false|no|off|0)\z/) {
            $explicit = 0;
        } elsif ($word =~ /^(?:no)?(?:move|xargs|ps)\z/) {
            $has_modifier = 1;
        } else {
            log_line("force_unmount: $word is ignored; expected true, safe or false");
        }
    }
    return $explicit // $has_modifier;
}

sub check_level {
    return $ENV{OCF_CHECK_LEVEL} || 0;
}

sub has_option {
    my ($wanted) = @_;
    return scalar grep { /^\s*\Q$wanted\E\s*(?:=|\z)/ } split /,/, parameter('options');
}

sub is_bind_mount {
    return has_option('bind') || has_option('rbind');
}

# True if the resource has a disk that a mount on a second node could destroy.
sub is_for_one_node {
    return has_disk_type() && !is_bind_mount() && !$FOR_ALL_NODES{parameter('fstype')}
        && !is_true(parameter('force_clones'));
}

# True if the resource may run on another node while this mount of its disk exists.
sub allows_other_nodes {
    my ($mount) = @_;
    my $fstype = $mount->{fstype};
    return 1 if $FOR_ALL_NODES{$fstype};
    return has_option('ro') && $mount->{fs_options} =~ /^ro\b/ && !$REPLAYS_JOURNAL{$fstype};
}

sub refuse_clone {
    my $fstype = parameter('fstype');
    return if manager_says('clone_max') eq '' || $FOR_ALL_NODES{$fstype};
    return if is_true(parameter('force_clones'));
    return if has_option('ro') && !$REPLAYS_JOURNAL{$fstype};
    my $what = $fstype eq '' ? 'a file system of unknown type' : $fstype;
    finish($OCF_ERR_CONFIGURED, "no clone of $what: it is destroyed when several nodes mount it");
}

# Returns the directory with symlinks resolved, as it appears in the mount table. Returns undef if
# it is unset or leads to /.
sub mount_point {
    return undef if !has_place();
    my $path = parameter('directory') =~ s{/+\z}{}r;
    # A path in the mount table is already resolved. Resolving it again could block on the disk.
    return $path if mounted_at($path);
    my ($code, $text) = in_time("the path $path", 'readlink', '-m', '--', $path);
    return $path if $code != 0;
    return $text eq "/\n" ? undef : $text =~ s/\n\z//r;
}

# Returns the mounts on a directory, with the topmost last.
sub mounted_at {
    my ($directory) = @_;
    return grep { $_->{directory} eq $directory } read_mounts();
}

# Runs a program or a sub in a child process. Fails the action on timeout.
sub in_time {
    return run_or_fail('timeout', @_);
}

# The same for work that changes nothing on the disk, so that a start may be retried after a hang.
sub read_in_time {
    my ($device, @work) = @_;
    return run_or_fail('disk', "device $device", @work);
}

sub run_or_fail {
    my ($cause, $subject, @work) = @_;
    my $limit_ms = left_ms();
    my ($code, $text) = ref $work[0] ? in_child($limit_ms, @work) : run_program($limit_ms, @work);
    return ($code, $text) if defined $code;
    finish($OCF_ERR_GENERIC, "$subject does not answer: given up after $limit_ms ms", $cause);
}

sub own_variable {
    return 'OCF_RESKEY_directory=' . parameter('directory');
}

# Waits for leftover mount, umount and fsck processes. Returns true if there were any.
sub wait_for_unfinished {
    my ($until_ms) = @_;
    my $waited = 0;
    while (my ($work) = unfinished_work(own_variable())) {
        finish($OCF_ERR_GENERIC, "$work has not ended yet: its device does not answer", 'timeout')
            if uptime_ms() >= $until_ms;
        $waited = 1;
        pause_ms($PAUSE_MS_MAX);
    }
    return $waited;
}

# Checks that the mount is usable, as far as the kernel knows without disk access.
sub examine {
    my ($mount) = @_;
    my $directory = $mount->{directory};
    fail_as_read_only($mount) if is_broken($mount);
    my $look = sub { stat($directory) ? 0 : $! + 0 };
    my ($errno) = tolerates_stall($mount)
        ? ask_disk($STALL_MS, $look)
        : in_time("the file system on $directory", $look);
    return $OCF_SUCCESS if !defined $errno;
    # EACCES is fine: some file systems deny access to root, but they did respond.
    return $OCF_SUCCESS if $errno == 0 || $errno == $EACCES;
    $! = $errno;
    finish($OCF_ERR_GENERIC, "the file system on $directory cannot be used: $!");
}

sub fail_as_read_only {
    my ($mount) = @_;
    finish($OCF_ERR_GENERIC, "errors made the file system on $mount->{directory} read-only",
        'refusal');
}

sub is_broken {
    my ($mount) = @_;
    my %now = map { $_ => 1 } split /,/, $mount->{fs_options};
    return 1 if $now{emergency_ro} || $now{shutdown};
    # A deliberate read-only mount has `ro` in the mount options too; after an error only the file
    # system options have it.
    return $TURNS_READ_ONLY{$mount->{fstype}} && $now{ro} && $mount->{options} !~ /^ro\b/;
}

sub find_device {
    my $device = resolve_device(left_ms());
    return $device if defined $device;
    rescan_disks();
    $device = resolve_device(left_ms());
    return $device if defined $device;
    finish($OCF_ERR_GENERIC, 'no disk that answers on this node has ' . join('=', device_tag()),
        'disk');
}

# Resolves the `device` parameter to the form that mount and fsck accept. Returns undef if no disk
# with its label or UUID is found in time.
sub resolve_device {
    my ($limit_ms) = @_;
    return parameter('device') if $HAS_NO_DISK{parameter('fstype')};
    my ($tag, $value) = device_tag() or return parameter('device');
    my $link = '/dev/disk/by-' . lc($tag) . "/$value";
    return $link if -b $link;
    my ($code, $text) = run_program($limit_ms, 'findfs', "$tag=$value");
    return ($code // 1) == 0 ? $text =~ s/\n\z//r : undef;
}

# Returns the tag and value in `device`, such as (LABEL, data), or an empty list.
sub device_tag {
    my $device = parameter('device');
    $device =~ s/^(?:-L|--label[=\s])\s*/LABEL=/ or $device =~ s/^(?:-U|--uuid[=\s])\s*/UUID=/;
    return $device =~ /^(LABEL|UUID|PARTLABEL|PARTUUID)="?(.*?)"?\z/s;
}

sub has_disk_type {
    my $fstype = parameter('fstype');
    return !$HAS_NO_DISK{$fstype} && $fstype !~ /^fuse(?:\.|\z)/;
}

# True if the device is a block device.
sub is_disk {
    my ($device) = @_;
    return 0 if !has_disk_type() || $device !~ m{^/} || is_bind_mount() || has_option('loop');
    my $look = sub {
        return 0 if -b $device;
        return -d _ ? $IS_DIRECTORY : $IS_MISSING;
    };
    my ($code) = read_in_time($device, $look);
    if ($code == $IS_MISSING) {
        rescan_disks("--exit-if-exists=$device");
        ($code) = read_in_time($device, $look);
    }
    finish($OCF_ERR_INSTALLED, "there is no block device $device", 'disk') if $code == $IS_MISSING;
    return $code != $IS_DIRECTORY;
}

# Another node may have created the partition.
sub rescan_disks {
    my (@settle_options) = @_;
    run_program(least(left_ms(), $NOTICE_MS), 'partprobe');
    run_program(least(left_ms(), $NOTICE_MS), 'udevadm', 'settle', @settle_options);
}

# Fails the start if the disk is dead. A mount or fsck that hangs could still write later, so the
# next stop would have to fail, and every node that tried would be fenced. A hung read is harmless.
sub prepare_disk {
    my ($device) = @_;
    check_paths({ source => $device, device => 'unknown' }) if is_true(parameter('san_check'));
    read_block($device);
    # Drop cached blocks, since another node may have written to the disk.
    read_in_time($device, 'blockdev', '--flushbufs', $device);
}

sub needs_fsck {
    my $run_fsck = parameter('run_fsck');
    return $run_fsck eq 'force' || ($run_fsck ne 'no' && !$NEEDS_NO_FSCK{parameter('fstype')});
}

sub check_disk {
    my ($device) = @_;
    my $fstype = parameter('fstype');
    my @type = $fstype eq '' ? () : ('-t', $fstype);
    my ($code, $text) = in_time("device $device", 'fsck', @type, '-p', $device);
    log_line("fsck: $text") if $code != 0;
    blame_disk_programs() if $code >= $FSCK_FAILED;
    finish($OCF_ERR_GENERIC, "fsck cannot repair $device: exit code $code", 'refusal')
        if $code >= $FSCK_FAILED;
}

sub mount_device {
    my ($device, $directory) = @_;
    my ($fstype, $options) = (parameter('fstype'), parameter('options'));
    my @words = ('mount');
    push @words, '-t', $fstype if $fstype ne '' && $fstype ne 'none';
    push @words, '-o', $options if $options ne '';
    my ($code, $text) = in_time("$device, or the file system that holds $directory,", sub {
        return $NO_DIRECTORY if !make_directory($directory);
        return become(@words, '--', $device, $directory);
    });
    finish($OCF_ERR_INSTALLED, "mount point $directory cannot be made") if $code == $NO_DIRECTORY;
    if ($code != 0) {
        blame_disk($device);
        $text =~ s/\s+/ /g;
        finish(is_supported($fstype) ? $OCF_ERR_GENERIC : $OCF_ERR_INSTALLED,
            "$device cannot be mounted on $directory: $text");
    }
    log_line($text) if $text ne '';
    # Some types are mounted by a process in the background.
    until (mounted_at($directory)) {
        finish($OCF_ERR_GENERIC, "mount reports success, but nothing is mounted on $directory",
            'timeout') if left_ms() <= $LAST_MS;
        pause_ms($PAUSE_MS_FIRST);
    }
}

# Call after a failed mount. The start has not read every kind of device before, as a Lustre target.
sub blame_disk {
    my ($device) = @_;
    blame_disk_programs();
    report_cause('disk') if may_have_signature($device) && !can_read_block($device);
}

sub can_read_block {
    my ($device) = @_;
    # The file system under an image may not support direct I/O.
    my @words = grep { $_ ne 'iflag=direct' || !has_option('loop') } read_command($device);
    my ($code, $text) = ask_disk($STALL_MS, sub { become(@words) });
    return defined $code && $code == 0 && length $text >= $BLOCK_BYTES;
}

sub make_directory {
    my ($path) = @_;
    return 1 if -d $path;
    my $above = $path =~ s{/+[^/]+\z}{}r;
    return ($above eq '' || make_directory($above)) && (mkdir($path) || -d $path);
}

sub is_supported {
    my ($fstype) = @_;
    return 1 if $fstype eq '' || $fstype eq 'none';
    my $name = $fstype =~ /^fuse\./ ? 'fuse' : $KERNEL_NAME{$fstype} // $fstype;
    return (read_file('/proc/filesystems') // '') =~ /^\w*\t\Q$name\E$/m;
}

# Unmounts the given mounts of a directory, and everything mounted on them. Also unmounts their
# bind mounts, because the disk must be free for another node.
sub unmount_all {
    my ($directory, $until_ms, @mounts) = @_;
    return if !@mounts;
    my $kills_users = kills_users();
    my $kill_at_ms = (uptime_ms() + $until_ms) / 2;
    my ($signal_at_ms, $pause_ms) = (0, $PAUSE_MS_FIRST);
    while (defined(my $next = next_to_unmount($directory, @mounts))) {
        my $killing = uptime_ms() >= $kill_at_ms;
        if (unmount($next, $killing, $until_ms)) {
            ($signal_at_ms, $pause_ms) = (0, $PAUSE_MS_FIRST);
            next;
        }
        if ($kills_users && uptime_ms() >= $signal_at_ms) {
            signal_users($next, parameter($killing ? 'kill_signals' : 'term_signals'));
            $signal_at_ms = uptime_ms() + 1_000 * parameter('signal_delay');
            $pause_ms = $PAUSE_MS_FIRST;
        }
        pause_ms($pause_ms);
        $pause_ms = least(2 * $pause_ms, $PAUSE_MS_MAX);
    }
    wait_for_release($_, $until_ms) for @mounts;
}

# Returns a mount that has no submounts, or undef when all are gone. The mount point itself comes
# last, so that it is still mounted if the stop fails on another mount.
sub next_to_unmount {
    my ($directory, @mounts) = @_;
    my @all = read_mounts();
    my %is_own = map { $_->{id} => 1 } own_mounts($directory);
    my @wanted = grep { $is_own{$_->{id}} } @all;
    for my $mount (grep { holds_disk($_) } @mounts) {
        push @wanted, own_copies(\@all, $directory, $mount);
    }
    my %is_parent = map { $_->{parent} => 1 } @all;
    my @free = grep { !$is_parent{$_->{id}} } with_mounts_on(\@all, @wanted);
    # Younger mounts go first, because a bind mount is recognized by its origin.
    my ($elsewhere) = sort { $b->{position} <=> $a->{position} }
        grep { !is_within($_->{directory}, $directory) } @free;
    return $elsewhere // $free[0];
}

# True if $mount exposes all or part of the files of the mount $of.
sub is_copy {
    my ($mount, $of) = @_;
    # A virtual device number, as of btrfs, is reused as soon as its file system is unmounted.
    return 0 if $of->{device} =~ /^0:/ && $mount->{source} ne $of->{source};
    return $mount->{device} eq $of->{device} && is_within($mount->{root}, $of->{root});
}

# True if this resource owns the disk. A bind mount does not; the original mount does.
sub holds_disk {
    my ($mount) = @_;
    return $mount->{source} =~ m{^/dev/} && !is_bind_mount();
}

# Tries to unmount once, and returns true on success. Fails the action when time runs out.
sub unmount {
    my ($mount, $killing, $until_ms) = @_;
    my ($directory, $fstype) = @$mount{qw(directory fstype)};
    # Force the unmount, or processes waiting for an unreachable server would keep the mount busy.
    my $forced = $IS_REMOTE{$fstype} || ($killing && $fstype =~ /^fuse\b/);
    my @words = ('umount', '-c', $forced ? '-f' : (), '--', $directory);
    my ($code, $text) = run_program($until_ms - uptime_ms() + $LAST_MS, @words);
    finish($OCF_ERR_GENERIC, "unmounting $directory does not end: its device does not answer")
        if !defined $code;
    return 1 if $code == 0;
    my $cover = cover_of([read_mounts()], $mount);
    finish($OCF_ERR_GENERIC, "the mount on $cover->{directory} hides the one on $directory")
        if defined $cover;
    return 0 if $until_ms - uptime_ms() > $LAST_MS;
    $text =~ s/\s+/ /g;
    finish($OCF_ERR_GENERIC, "$directory cannot be unmounted: $text");
}

sub signal_users {
    my ($mount, $signals) = @_;
    # If the search times out, use the processes found so far.
    my (undef, $text) = in_child($FIND_USERS_MS, sub {
        $| = 1;
        find_users($mount, sub { print "$_[0]\n" });
        return 0;
    });
    my @users = grep { $_ != $$ } $text =~ /^(\d+)$/mg;
    log_line("$mount->{directory} is in use, but by no process that can be found") if !@users;
    my $names = join(', ', map { process_name($_) } @users);
    for my $signal (@users ? split ' ', $signals : ()) {
        log_line("$mount->{directory} is in use: signal $signal to $names");
        kill $signal, @users;
    }
}

# Fails the action if no path to the disk works. Skips the test read while a path works, because a
# read could block during a path failover.
sub check_san {
    my ($mount) = @_;
    return if $mount->{source} !~ m{^/dev/};
    read_disk($mount) if !check_paths($mount);
}

# Fails the action if dm-multipath has no working path. Returns true if a path is known to work.
sub check_paths {
    my ($mount) = @_;
    my $is_known = 1;
    my @disks = multipath_disks(block_device($mount));
    for my $disk (@disks) {
        my $paths = paths_of($disk, least(left_ms(), $PATHS_MS));
        if (!defined $paths) {
            $is_known = 0;
        } elsif (!grep { $_->{works} } @$paths) {
            my @states = map { "$_->{name} $_->{state}" } @$paths;
            my $states = @states ? join(', ', @states) : 'there is none';
            finish($OCF_ERR_GENERIC, "no path to $mount->{source} works: $states", 'disk');
        }
    }
    return @disks && $is_known;
}

sub read_disk {
    my ($mount) = @_;
    read_block($mount->{source}) if $mount->{source} =~ m{^/dev/};
}

sub read_block {
    my ($disk) = @_;
    require_block($disk, read_in_time($disk, read_command($disk)));
}

# Fails the action unless `read_command` has ended with a whole block.
sub require_block {
    my ($disk, $code, $text) = @_;
    finish($OCF_ERR_GENERIC, "device $disk cannot be read: $text", 'disk') if $code != 0;
    # A disk that has lost its capacity returns end-of-file instead of an error.
    my $bytes = length $text;
    finish($OCF_ERR_GENERIC, "device $disk cannot be read: it ends after $bytes bytes", 'disk')
        if $bytes < $BLOCK_BYTES;
}

sub read_command {
    my ($disk) = @_;
    return ('dd', "if=$disk", 'iflag=direct', "bs=$BLOCK_BYTES", 'count=1', 'status=none');
}

sub status_file {
    my $name = ($ENV{OCF_RESOURCE_INSTANCE} // '');
    $name .= '_' . manager_says('clone') if manager_says('clone') ne '';
    my ($host) = split /\n/, read_file('/proc/sys/kernel/hostname') // '';
    return parameter('directory') . '/' . parameter('statusfile_prefix') . "${name}_$host";
}

# Changes into the status file's directory, and returns the file's name, or undef. The service that
# uses the file system may own it, so a link that is not root's could direct the write anywhere.
sub enter_status_directory {
    my ($may_create) = @_;
    my @names = substr(status_file(), length parameter('directory')) =~ m{[^/]+}g;
    my $file = pop @names;
    chdir parameter('directory') or return undef;
    for my $name (@names) {
        mkdir $name if $may_create;
        my ($device, $inode, $user) = (lstat $name)[0, 1, 4];
        ($device, $inode) = stat $name if -l _ && $user == 0;
        next if chdir($name) && join(' ', (stat '.')[0, 1]) eq "$device $inode";
        print STDERR "$name is neither a directory nor a link of root's\n";
        return undef;
    }
    return "./$file";
}

sub write_status_file {
    my ($mount) = @_;
    my $file = status_file();
    # Bypass the page cache if possible, or the write and read could succeed without the disk.
    my $direct = $mount->{source} =~ m{^/dev/} ? 'direct,' : '';
    my $words = 'written at ' . uptime_ms() . " ms after the start of the system\n";
    my ($code, $text) = in_time("the file system on $mount->{directory}", sub {
        my $name = enter_status_directory(1) // return 1;
        unlink $name if -l $name;
        pipe(my $out, my $in);
        syswrite $in, $words;
        close $in;
        open(STDIN, '<&', $out);
        return become('dd', "of=$name", "oflag=${direct}sync,nofollow", 'conv=fsync,sync', 'bs=4k',
            'status=none');
    });
    finish($OCF_ERR_GENERIC, "status file $file cannot be written: $text") if $code != 0;
    ($code, $text) = in_time("the file system on $mount->{directory}", sub {
        my $name = enter_status_directory(0) // return 1;
        return become('dd', "if=$name", "iflag=${direct}sync,nofollow", 'bs=4k', 'count=1',
            'status=none');
    });
    finish($OCF_ERR_GENERIC, "status file $file does not hold what was written: $text")
        if $code != 0 || index($text, $words) != 0;
}

sub remove_status_file {
    my $file = status_file();
    my ($errno) = in_time('the file system', sub {
        return unlink(enter_status_directory(0) // return $! + 0 || 1) ? 0 : $! + 0;
    });
    log_line("status file $file is left: error $errno") if $errno != 0;
}

1;
