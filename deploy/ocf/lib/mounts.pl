# Reads the mount table. Licence: Apache-2.0.
#
# Uses only /proc, so an unresponsive device or file system cannot block it.
use strict;

my $READS_MAX = 10;

# Returns the mounts in this mount namespace, or in that of process $pid. Each has:
#   id, parent      ids of the mount and of its parent mount
#   position        line in the table, which lists older mounts first
#   device          MAJOR:MINOR of the file system
#   root            the mounted subtree of the file system; / for all of it
#   directory, source, fstype
#   options         per-mount options
#   fs_options      file system options, which other mounts may share
#   subvolume       id of the btrfs subvolume, or undef
#   group, master   peer groups for outgoing and incoming mount propagation, or undef
sub read_mounts {
    my ($pid) = @_;
    my $file = '/proc/' . ($pid // 'self') . '/mountinfo';
    my ($text, $before) = (read_file($file), undef);
    # Read until two reads agree, because a table that changes during a read can lack a line.
    for (my $reads = 1; defined $text && $reads < $READS_MAX; $reads++) {
        ($before, $text) = ($text, read_file($file));
        last if defined $text && $text eq $before;
    }
    die "$file cannot be read: $!\n" if !defined $text && !defined $pid;
    my $position = 0;
    return map { read_mount($_, $position++) } split /\n/, $text // '';
}

# Source: proc(5), /proc/pid/mountinfo.
sub read_mount {
    my ($line, $position) = @_;
    my ($start, $end) = split / - /, $line, 2;
    my ($id, $parent, $device, $root, $directory, $options, @tags) = split / /, $start;
    my ($fstype, $source, $fs_options) = split / /, $end;
    my %tag = map { split /:/, $_, 2 } grep { /:/ } @tags;
    return {
        id => $id,
        parent => $parent,
        position => $position,
        device => $device,
        root => plain($root),
        directory => plain($directory),
        source => plain($source),
        fstype => $fstype,
        options => $options,
        fs_options => $fs_options,
        subvolume => $fs_options =~ /,subvolid=(\d+)/ ? "$1" : undef,
        group => $tag{shared},
        master => $tag{master},
    };
}

# Decodes the octal escapes that the mount table uses for spaces, newlines and backslashes.
sub plain {
    my ($text) = @_;
    return $text =~ s/\\([0-7]{3})/chr oct $1/ger;
}

# Returns the given mounts and all their submounts, recursively.
sub with_mounts_on {
    my ($all, @mounts) = @_;
    my %taken = map { $_->{id} => $_ } @mounts;
    my @more = @mounts;
    while (@more) {
        @more = grep { !$taken{$_->{id}} && has_parent_in($_, \@more) } @$all;
        $taken{$_->{id}} = $_ for @more;
    }
    return values %taken;
}

sub has_parent_in {
    my ($mount, $mounts) = @_;
    return scalar grep { $_->{id} == $mount->{parent} } @$mounts;
}

# Returns the mount that hides $mount by covering one of its parent directories, or undef.
sub cover_of {
    my ($all, $mount) = @_;
    my %by_id = map { $_->{id} => $_ } @$all;
    for (my $on = $mount; defined(my $parent = $by_id{$on->{parent}}); $on = $parent) {
        return undef if $parent == $on;
        my @beside = grep { $_ != $on && $_ != $parent && $_->{parent} == $parent->{id} } @$all;
        my ($cover) = grep {
            is_within($on->{directory}, $_->{directory}) && $_->{directory} ne $on->{directory}
        } @beside;
        return $cover if defined $cover;
    }
    return undef;
}

# True if $path is $directory or lies below it.
sub is_within {
    my ($path, $directory) = @_;
    return 1 if $path eq $directory;
    return index($path, $directory eq '/' ? '/' : "$directory/") == 0;
}

# Lists the mount, umount and fsck processes in this namespace that have $variable in their
# environment. A process that timed out on an unresponsive device still completes if the device
# recovers.
sub unfinished_work {
    my ($variable) = @_;
    my @work;
    for my $pid (process_ids()) {
        my $name = read_file("/proc/$pid/comm") // next;
        next if $name !~ /^(?:u?mount|fsck)(?:\.|$)/;
        next if (readlink("/proc/$pid/ns/mnt") // '') ne own_namespace();
        chomp $name;
        push @work, "$name (process $pid)"
            if grep { $_ eq $variable } split /\0/, read_file("/proc/$pid/environ") // '';
    }
    return @work;
}

sub own_namespace {
    return readlink('/proc/self/ns/mnt') // '';
}

sub process_ids {
    opendir(my $processes, '/proc') or return;
    my $own = $$;
    return grep { /^\d+\z/ && $_ != $own && $_ != 1 } readdir $processes;
}

sub read_file {
    my ($path) = @_;
    open(my $file, '<', $path) or return undef;
    local $/;
    return scalar <$file>;
}

1;
