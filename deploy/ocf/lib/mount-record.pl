# Remembers what a file system resource has mounted in this boot. Part of file-system.pl.
# Licence: Apache-2.0.
#
# The record holds either the mount, or the fact that the resource was found stopped. Without a
# record nothing is known: an older version or another cluster manager may have mounted the disk.
use strict;

my @RECORDED = qw(directory device root source fstype);

sub record_of {
    my ($mount) = @_;
    return join("\0", @$mount{@RECORDED}, $mount->{subvolume} // ());
}

sub record_file {
    return state_directory() . '/Filesystem-' . resource_name() . '.mount';
}

sub state_directory {
    return $ENV{HA_RSCTMP} || '/run/resource-agents';
}

sub resource_name {
    return ($ENV{OCF_RESOURCE_INSTANCE} // 'default') =~ s{/}{_}gr;
}

# Returns the resource's id in the configuration, without the number of a clone instance.
sub base_name {
    return resource_name() =~ s/:\d+\z//r;
}

sub is_recorded {
    my ($mount) = @_;
    return matches_record($mount, recorded_mount() // return 0);
}

# Returns the given mounts that other resources have recorded as theirs.
sub recorded_by_others {
    my (@mounts) = @_;
    my @files = map { state_directory() . "/$_" }
        grep { /^Filesystem-.*\.mount\z/s } names_in(state_directory());
    my @records = map { read_record($_) } grep { $_ ne record_file() } @files;
    return grep {
        my $mount = $_;
        grep { matches_record($mount, $_) } @records;
    } @mounts;
}

sub matches_record {
    my ($mount, $recorded) = @_;
    # A subvolume can be renamed while it is mounted.
    my $part = defined $recorded->{subvolume} ? 'subvolume' : 'root';
    return !grep { $recorded->{$_} ne ($mount->{$_} // '') } $part,
        qw(directory device source fstype);
}

# Returns the recorded mount, which may be gone by now, or an empty list.
sub recorded_mount {
    return read_record(record_file());
}

sub read_record {
    my ($path) = @_;
    my @values = split /\0/, read_file($path) // '';
    return if @values < @RECORDED;
    return { map { $_ => shift @values } @RECORDED, 'subvolume' };
}

# Returns the last known source of the resource, '' if it has had none, or undef without a record.
sub recorded_source {
    my $mount = recorded_mount();
    return $mount->{source} if defined $mount;
    my $prefix = stopped_prefix();
    return (read_file(record_file()) // '') =~ /^\Q$prefix\E(.*)/s ? $1 : undef;
}

sub record_mount {
    my ($mount) = @_;
    keep_previous_directories($mount) if !is_recorded($mount);
    write_record(record_of($mount));
    my $superblock = superblock_of($mount);
    write_state(superblock_file(), "$mount->{device} $superblock") if defined $superblock;
}

# True if the recorded mount has been released, and the disk has been mounted again since.
sub is_mounted_anew {
    my ($mount) = @_;
    my ($device, $recorded) = split / /, read_file(superblock_file()) // '';
    return 0 if !defined $recorded || $device ne $mount->{device};
    return (superblock_of($mount) // return 0) ne $recorded;
}

# The kernel creates a new directory in /sys whenever a disk is mounted that had no mount.
sub superblock_of {
    my ($mount) = @_;
    my $name = kernel_name($mount) // return undef;
    my ($inode) = map { (stat "/sys/fs/$_/$name")[1] // () } qw(ext4 f2fs xfs);
    return $inode;
}

sub superblock_file {
    return record_file() =~ s/mount\z/superblock/r;
}

# After a change of `directory`, the disk can be mounted on both. Both stay the resource's.
sub keep_previous_directories {
    my ($new) = @_;
    my $old = recorded_mount() // return;
    my %was_ours = map { $_ => 1 } $old->{directory}, previous_directories();
    my @kept = grep { $was_ours{$_} && $_ ne $new->{directory} }
        map { $_->{directory} } grep { is_copy($_, $old) } read_mounts();
    return unlink previous_file() if !@kept;
    write_state(previous_file(), join("\0", @kept));
}

sub previous_directories {
    return split /\0/, read_file(previous_file()) // '';
}

sub previous_file {
    return record_file() =~ s/mount\z/previous/r;
}

# $source is the device that the resource would mount now, if that is known.
sub record_stopped {
    my ($source) = @_;
    write_record(stopped_prefix() . ($source // recorded_source() // ''));
    unlink previous_file(), superblock_file();
}

sub stopped_prefix {
    return join("\0", 'stopped', parameter('directory'), parameter('device'), '');
}

sub write_record {
    my ($text) = @_;
    write_state(record_file(), $text);
}

# A failure is only logged: without the record, the devices are compared.
sub write_state {
    my ($path, $text) = @_;
    my $file;
    return if (read_file($path) // '') eq $text;
    mkdir $path =~ s{/[^/]*\z}{}r;
    open($file, '>', $path) && syswrite($file, $text) or log_line("$path: $!");
}

sub forget_mount {
    unlink record_file(), previous_file(), superblock_file();
}

1;
