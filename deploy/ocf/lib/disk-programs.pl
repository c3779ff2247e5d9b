# Finds a program that has the resource's disk open exclusively, such as e2fsck or mkfs. Part of
# file-system.pl. Licence: Apache-2.0.
#
# Linux does not show who has claimed a disk. Only an exclusive open reveals a claim, and that can
# make a simultaneous mount or fsck fail. So it is tried only if a program keeps the disk open.
use strict;

our $OCF_ERR_GENERIC;

# A program that only identifies the disk, as udev and mount do, has closed it by then.
my $SETTLE_MS = 100;
my $CLAIM_MS = 1_000;
# Disk tools have few files open, and a server's thousands would delay each failover.
my $DESCRIPTORS_MAX = 64;

# Exits with $code if a program holds one of the disks. Waits briefly for it to end.
sub refuse_disk_programs {
    my ($code, $until_ms, @disks) = @_;
    return if !is_for_one_node() || has_option('loop');
    my %seen;
    for my $disk (grep { !$seen{$_->{device}}++ } @disks) {
        my @pids;
        next if becomes_false($until_ms, sub { @pids = exclusive_users($disk) });
        my $names = join(', ', map { process_name($_) } @pids);
        finish($code, "$disk->{source} is in use by $names: wait until that has ended, "
            . 'then run `quorate resource cleanup ' . base_name() . '`', 'refusal');
    }
}

# Call after fsck or mount has failed. Both refuse a claimed disk, so a start needs no search before.
sub blame_disk_programs {
    refuse_disk_programs($OCF_ERR_GENERIC, 0, configured_disk());
}

# Returns the processes that have the disk open, if it is claimed by neither a mount nor a stack
# such as device-mapper, md or DRBD. A disk that does not answer counts as free: hung readers are
# normal on a dead path, and must not keep the other nodes from starting.
sub exclusive_users {
    my ($disk) = @_;
    my $folder = block_device($disk);
    # A claim of the whole disk covers its partitions.
    my @whole = -e "$folder/partition" ? "$folder/.." : ();
    my $is_kernels = sub {
        return is_visible($disk) || has_active_file_system($disk)
            || grep { names_in("$_/holders") } $folder, @whole;
    };
    return if $is_kernels->();
    my %is_ours = map { device_number($_) => 1 } $folder, @whole;
    my @pids = grep { has_device_open($_, \%is_ours) } process_ids() or return;
    @pids = grep { !is_other_node($_) } @pids if is_in_container();
    return if !@pids;
    pause_ms($SETTLE_MS);
    my (undef, $text) = ask_disk($CLAIM_MS, sub {
        my @users = grep { has_device_open($_, \%is_ours) && !is_agents_work($_) } @pids;
        print "@users" if @users && is_claimed($disk) && !$is_kernels->();
        return 0;
    });
    return $text =~ /^[\d ]+\z/ ? split(' ', $text) : ();
}

sub has_device_open {
    my ($pid, $is_wanted) = @_;
    opendir(my $files, "/proc/$pid/fd") or return 0;
    my $device = parameter('device');
    for (1 .. $DESCRIPTORS_MAX) {
        my $number = readdir($files) // last;
        next if $number lt '0'; # . and ..
        my $link = "/proc/$pid/fd/$number";
        # `stat` could hang on any other file.
        my $path = readlink($link) // next;
        next if $path !~ m{^/dev/(?!null\z|pts/|shm/)} && $path ne $device;
        return 1 if -b $link && $is_wanted->{major_minor((stat _)[6])};
    }
    return 0;
}

# True for the mount, fsck or check of a file system resource.
sub is_agents_work {
    my ($pid) = @_;
    my %has = map { /^OCF_RESKEY_(device|directory)=/ ? ($1 => 1) : () }
        split /\0/, read_file("/proc/$pid/environ") // '';
    return $has{device} && $has{directory};
}

1;
