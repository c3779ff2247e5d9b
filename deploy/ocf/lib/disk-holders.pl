# Finds out whether a disk is still mounted although the resource's mount point is free: after
# `umount -l`, or in another mount namespace. Part of file-system.pl. Licence: Apache-2.0.
use strict;

our ($OCF_ERR_GENERIC, $OCF_STOP_BLOCKED);
# True if a stop that leaves the disk in use is to block the resource, and not fence the node.
our $holders_block;

my $OCF_MAY_BE_RUNNING = 202;
my $RELEASE_MS_MAX = 3_000;
my $PAUSE_MS = 5;
my $EBUSY = 16;
# Linux: PROC_PID_INIT_INO.
my $FIRST_PID_NAMESPACE = 'pid:[4026531836]';

# Returns the recorded mount if its disk is ours or may be, or an empty list.
sub recorded_disk {
    my ($mount) = grep { holds_disk($_) } recorded_mount() or return;
    return $mount if owner_of($mount) eq 'ours';
    # Another image or volume may have inherited the device number.
    return if owner_of($mount) eq 'foreign' || has_option('loop');
    my @heirs = grep { $_->{device} eq $mount->{device} && $_->{source} ne $mount->{source} }
        read_mounts();
    return @heirs ? () : $mount;
}

# Returns the source and device number that a mount of our disk would have, or an empty list. Opens
# no device, since this also runs on standbys.
sub configured_disk {
    return if !has_disk_type() || is_bind_mount();
    my ($tag, $value) = device_tag();
    my $path = defined $tag ? '/dev/disk/by-' . lc($tag) . "/$value" : parameter('device');
    my $found = look_up(sub {
        return 1 if !-b $path;
        syswrite STDOUT, major_minor((stat _)[6]) . ' ';
        return become('readlink', '-e', '--', $path);
    }) // return;
    my ($number, $source) = split / /, $found, 2;
    my ($name) = split /\n/, read_file("/sys/dev/block/$number/dm/name") // '';
    return { device => $number, source => defined $name ? "/dev/mapper/$name" : $source };
}

# Waits until the kernel releases the disk of a former mount, or fails the action.
sub wait_for_release {
    my ($mount, $until_ms) = @_;
    return if becomes_false($until_ms, sub { is_held($mount) });
    refuse_disk_programs($ARGV[0] eq 'stop' ? $OCF_STOP_BLOCKED : held_code(), 0, $mount);
    return if !is_held($mount); # such a program has just ended
    report_holder($mount, find_holder($mount) // 'the kernel');
}

# The same for a disk that the agent has not seen mounted. Being busy proves nothing here, so its
# file system must be active. In a container that may be the work of another node, and with btrfs
# that of another resource's start: a process must then be found too.
sub wait_for_unrecorded {
    my ($disk, $until_ms) = @_;
    my $holder;
    return if becomes_false($until_ms, sub {
        return 0 if !has_active_file_system($disk) || is_visible($disk);
        if (!is_in_container()) {
            $holder = find_holder($disk) // (defined btrfs_of($disk) ? undef : 'the kernel');
            return defined $holder;
        }
        (undef, $holder) = in_time("a process that may use $disk->{source}", sub {
            print find_local_holder($disk) // '';
            return 0;
        });
        return $holder ne '';
    });
    report_holder($disk, $holder);
}

sub is_in_container {
    return (readlink('/proc/self/ns/pid') // $FIRST_PID_NAMESPACE) ne $FIRST_PID_NAMESPACE;
}

sub becomes_false {
    my ($until_ms, $condition) = @_;
    my $give_up_ms = least($until_ms, uptime_ms() + $RELEASE_MS_MAX);
    while ($condition->()) {
        return 0 if uptime_ms() >= $give_up_ms;
        pause_ms($PAUSE_MS);
    }
    return 1;
}

sub report_holder {
    my ($disk, $holder) = @_;
    finish(held_code(), "$disk->{source} is unmounted here, but $holder still has it mounted",
        'refusal');
}

# Returns the exit code for a disk that is in use on this node. A look ignores a plain error.
sub held_code {
    return $OCF_STOP_BLOCKED if $holders_block;
    return is_look() ? $OCF_MAY_BE_RUNNING : $OCF_ERR_GENERIC;
}

sub is_look {
    return is_true(manager_says('quorate_look'));
}

sub is_held {
    my ($mount) = @_;
    return 0 if !holds_disk($mount) || is_visible($mount);
    # A loop device is reused as soon as it is free.
    return 0 if has_option('loop') && compare_mount($mount) ne 'ours';
    # Device-mapper, md and DRBD claim a disk exclusively, which they cannot while it is mounted.
    return 0 if names_in(block_device($mount) . '/holders');
    return has_active_file_system($mount) if !-e $mount->{source};
    my ($code) = read_in_time($mount->{source}, sub { is_claimed($mount) });
    return $code;
}

# True if a mount, a driver or a program has the disk exclusively. Can block on the disk.
sub is_claimed {
    my ($disk) = @_;
    require Fcntl;
    return 0 if sysopen(my $file, $disk->{source}, Fcntl::O_RDONLY() | Fcntl::O_EXCL());
    return $! == $EBUSY ? 1 : 0;
}

# True if this namespace has a mount of the disk, such as another resource's subvolume.
sub is_visible {
    my ($disk) = @_;
    return scalar grep { is_mount_of($_, $disk) } read_mounts();
}

sub is_mount_of {
    my ($mount, $disk) = @_;
    return 1 if $mount->{device} eq $disk->{device};
    return 0 if $mount->{device} !~ /^0:/ || $mount->{source} !~ m{^/dev/};
    return 1 if $mount->{source} eq $disk->{source};
    return (btrfs_of($mount) // return 0) eq (btrfs_of($disk) // '');
}

# ext4, XFS, F2FS and btrfs list their disks in /sys for as long as any mount of them exists.
sub has_active_file_system {
    my ($disk) = @_;
    my $name = kernel_name($disk) // return 0;
    return defined btrfs_of($disk) || scalar grep { -d "/sys/fs/$_/$name" } qw(ext4 f2fs xfs);
}

# Returns the UUID of the active btrfs file system that the disk belongs to, or undef.
sub btrfs_of {
    my ($disk) = @_;
    my $name = kernel_name($disk) // return undef;
    my ($uuid) = grep { -e "/sys/fs/btrfs/$_/devices/$name" } names_in('/sys/fs/btrfs');
    return $uuid;
}

sub kernel_name {
    my ($disk) = @_;
    return (readlink(block_device($disk)) // return undef) =~ s{.*/}{}r;
}

# Returns the name of a process that has the file system mounted in another namespace, or undef.
sub find_holder {
    my ($mount) = @_;
    my %seen = (own_namespace() => 1);
    for my $pid (process_ids()) {
        next if $seen{readlink("/proc/$pid/ns/mnt") // next}++;
        return process_name($pid) if grep { is_mount_of($_, $mount) } read_mounts($pid);
    }
    return undef;
}

# Returns the name of a process that has the disk mounted, or a file on it open.
sub find_local_holder {
    my ($disk) = @_;
    my %seen;
    for my $pid (process_ids()) {
        my $namespace = readlink("/proc/$pid/ns/mnt") // next;
        next if is_other_node($pid);
        return process_name($pid)
            if !$seen{$namespace}++ && grep { is_mount_of($_, $disk) } read_mounts($pid);
        for my $link (qw(cwd exe), map { "fd/$_" } names_in("/proc/$pid/fd")) {
            my ($number) = stat "/proc/$pid/$link" or next;
            return process_name($pid) if major_minor($number) eq $disk->{device};
        }
    }
    return undef;
}

# A process with both a network and a host name of its own may be another node on this kernel.
sub is_other_node {
    my ($pid) = @_;
    return !grep { (readlink("/proc/$pid/ns/$_") // '') eq readlink("/proc/self/ns/$_") }
        qw(net uts);
}

sub names_in {
    my ($folder) = @_;
    opendir(my $names, $folder) or return;
    return grep { !/^\./ } readdir $names;
}

1;
