# Finds mounts of the resource's disk on directories that are not the resource's. Part of
# file-system.pl. Licence: Apache-2.0.
#
# While such a mount exists, no other node may mount the disk. It belongs to an administrator, so
# the agent neither unmounts it nor gets the node fenced for it.
use strict;

my $DIRECTORIES_SHOWN = 3;
my $LOOKUP_MS = 2_000;

# Exits with $code if one of the disks is mounted on a foreign directory. Waits briefly first: the
# mount may be that of another resource, whose start or first probe is about to record it.
sub refuse_foreign_directories {
    my ($code, $directory, $until_ms, @disks) = @_;
    return if !is_for_one_node();
    @disks = unnamed_disks() if !@disks || has_option('loop');
    # The first search may have to ask the cluster, which must not shorten the wait.
    my @foreign = foreign_mounts($directory, @disks) or return;
    return if becomes_false($until_ms, sub { @foreign = foreign_mounts($directory, @disks) });
    my @places = map { $_->{directory} } @foreign;
    my $more = splice(@places, least(scalar @places, $DIRECTORIES_SHOWN)) ? ' and more' : '';
    finish($code, "$foreign[0]{source} is mounted on " . join(', ', @places) . "$more, not on "
        . "$directory: unmount " . (@foreign > 1 ? 'them' : 'it')
        . ', then run `quorate resource cleanup ' . base_name() . '`', 'refusal');
}

# Returns the mounts of the disks that no resource accounts for.
sub foreign_mounts {
    my ($directory, @disks) = @_;
    my @mounts = grep { is_on_any($_, @disks) } read_mounts() or return;
    # The disk of the root file system is not shared.
    return if grep { $_->{directory} eq '/' } @mounts;
    my @rest = grep { $_->{directory} ne $directory && !is_recorded($_) && !allows_other_nodes($_) }
        @mounts;
    @rest = without_mounts([recorded_by_others(@mounts)], @rest) or return;
    @rest = grep { !is_unrelated($_) } @rest or return;
    return without_mounts([configured_for_other_agents(@rest)], @rest);
}

# True if the cluster would refuse this file system anyway: `device` names another disk on this node.
sub is_unrelated {
    my ($mount) = @_;
    my $own = manager_says('quorate_disk_own');
    my $uuid = $own eq '' ? undef : tag_of($mount->{source}, 'UUID');
    return length $uuid && uuid_word($uuid) ne $own;
}

# Returns the given mounts without those in @$known and their bind mounts.
sub without_mounts {
    my ($known, @mounts) = @_;
    return grep {
        my $mount = $_;
        !grep { $_ == $mount || is_bound_from($mount, $_) } @$known;
    } @mounts;
}

sub is_on_any {
    my ($mount, @disks) = @_;
    return 0 if $mount->{source} !~ m{^/};
    # A virtual device number, as of btrfs, is reused as soon as its file system is unmounted.
    return scalar grep { is_mount_of($mount, { %$_, device => $_->{device} =~ s/^0:.*/none/r }) }
        @disks;
}

# Returns the mounts that identify our disk if it has no fixed device: it is an image, or udev has
# made no link for its label or UUID. Opens only devices that are mounted here.
sub unnamed_disks {
    my ($tag, $value) = device_tag();
    return if !defined $tag && !has_option('loop');
    my @mounts = grep { $_->{source} =~ m{^/dev/} } read_mounts() or return;
    if (defined $tag) {
        my @words = tag_search_command($tag, $value, map { $_->{source} } @mounts);
        my (undef, $text) = run_program(least(left_ms(), $LOOKUP_MS), @words);
        my %has_tag = map { $_ => 1 } split /\n/, $text;
        return grep { $has_tag{$_->{source}} } @mounts;
    }
    my $image = look_up(sub { become('readlink', '-e', '--', parameter('device')) }) // return;
    return grep {
        $_->{source} eq $image
            || (read_file(block_device($_) . '/loop/backing_file') // '') eq "$image\n";
    } @mounts;
}

# The command prints those of the given devices that have the label or UUID, and opens no other.
sub tag_search_command {
    my ($tag, $value, @devices) = @_;
    return (qw(blkid -c /dev/null -o device -t), qq($tag="$value"), '--', @devices);
}

# Returns the mounts in @$all that a stop removes together with $of, which may be gone already:
# those on the resource's present and previous directories, and their bind mounts.
sub own_copies {
    my ($all, $directory, $of) = @_;
    my @copies = grep { is_copy($_, $of) && $_->{directory} ne '/' } @$all;
    my %is_own_place = map { $_ => 1 } $directory, previous_directories();
    my @own = grep { $is_own_place{$_->{directory}} || is_recorded($_) } @copies;
    return @own if @own == @copies;
    # Another resource's bind mount would keep the disk in use; its subvolume is not our business.
    my %is_known = map { $_->{id} => 1 } recorded_by_others(@copies);
    push @own, grep { $is_known{$_->{id}} && is_same_subvolume($_, $of) } @copies;
    my %is_own = map { $_->{id} => 1 } @own;
    my @rest = grep { !$is_own{$_->{id}} && !$is_known{$_->{id}} } @copies;
    for my $mount (@rest) {
        $is_own{$mount->{id}} = grep { is_bound_from($mount, $_) } @own;
    }
    @rest = grep { !$is_own{$_->{id}} } @rest;
    # A subdirectory can only have been bound: from our mount, unless there is a foreign one.
    return grep { $is_own{$_->{id}} || !$is_known{$_->{id}} } @copies
        if !grep { $_->{root} eq $of->{root} || !is_same_subvolume($_, $of) } @rest;
    return grep { $is_own{$_->{id}} } @copies;
}

# True if $mount is a bind mount or a propagated copy of $origin. Such a mount is the younger one,
# and shares the origin's peer group, whereas a second mount of the device gets a new group. Without
# propagation, which systemd turns on, the two cannot be told apart.
sub is_bound_from {
    my ($mount, $origin) = @_;
    return 0 if $mount->{position} < $origin->{position} || !is_copy($mount, $origin);
    my $group = $origin->{group} // return is_same_subvolume($mount, $origin);
    return scalar grep { defined && $_ == $group } @$mount{qw(group master)};
}

sub is_same_subvolume {
    my ($one, $other) = @_;
    return ($one->{subvolume} // '') eq ($other->{subvolume} // '');
}

1;
