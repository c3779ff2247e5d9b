# Reads the state of a disk's dm-multipath paths. Licence: Apache-2.0.
#
# Uses /sys and `dmsetup`, so it touches no device and needs no daemon. Needs agent.pl and
# mounts.pl.
use strict;

# Linux: drivers/scsi/scsi_sysfs.c, drivers/nvme/host/sysfs.c. A path that is "blocked" or
# "connecting" may recover, so it does not count as gone.
my %IS_GONE = map { $_ => 1 } qw(cancel dead deleted deleting offline transport-offline);

# Returns the /sys directory of the mounted device. Some file systems report a virtual device
# number, so fall back to the mount source.
sub block_device {
    my ($mount) = @_;
    my $folder = "/sys/dev/block/$mount->{device}";
    return $folder if -d $folder;
    my $number = (stat $mount->{source})[6] // return $folder;
    return '/sys/dev/block/' . major_minor($number);
}

# Formats a device number from `stat` as MAJOR:MINOR.
sub major_minor {
    my ($number) = @_;
    my $major = ($number >> 8 & 0xfff) | ($number >> 32 & ~0xfff);
    my $minor = ($number & 0xff) | ($number >> 12 & ~0xff);
    return "$major:$minor";
}

# Returns the /sys directories of the multipath devices underlying a device, partition or volume.
sub multipath_disks {
    my ($folder) = @_;
    return $folder if (read_file("$folder/dm/uuid") // '') =~ /^mpath-/;
    my %by_number = map { device_number($_) => $_ } map { multipath_disks($_) } parts_of($folder);
    return map { $by_number{$_} } sort keys %by_number;
}

# Returns the paths of a multipath device as { name, state, works }, or undef if their state is
# unknown.
sub paths_of {
    my ($folder, $limit_ms) = @_;
    my %name = map { device_number($_) => $_ } parts_of($folder);
    my ($major, $minor) = split /:/, device_number($folder);
    my ($code, $text) = run_program($limit_ms, 'dmsetup', 'status', '-j', $major, '-m', $minor);
    return undef if ($code // 1) != 0 || $text !~ / multipath /;
    # Linux: drivers/md/dm-mpath.c. A path is MAJOR:MINOR, then A (active) or F (failed).
    my @paths;
    while ($text =~ / (\d+:\d+) ([AF])\b/g) {
        my ($number, $is_active) = ($1, $2 eq 'A');
        my $part = $name{$number} // '';
        my ($device) = split /\n/, read_file("$part/device/state") // '';
        my $is_gone = $IS_GONE{$device // ''};
        push @paths, {
            name => $part =~ m{([^/]+)\z} ? $1 : $number,
            state => $is_gone ? $device : $is_active ? 'active' : 'failed',
            works => $is_active && !$is_gone,
        };
    }
    return \@paths;
}

sub parts_of {
    my ($folder) = @_;
    opendir(my $parts, "$folder/slaves") or return;
    return map { "$folder/slaves/$_" } sort grep { !/^\./ } readdir $parts;
}

sub device_number {
    my ($folder) = @_;
    return (read_file("$folder/dev") // '') =~ s/\s+\z//r;
}

1;
