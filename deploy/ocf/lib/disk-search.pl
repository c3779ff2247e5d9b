# Answers the cluster's question which file system is behind `device`, and whether this node sees
# the recorded one anywhere. Only reads. Part of file-system.pl. Licence: Apache-2.0.
use strict;

my $SEARCH_MS = 4_000;
my $DRBD_MAJOR = 147;

# Prints the answer, or nothing if it is not certain.
sub report_search {
    my ($sought) = @_;
    my $limit_ms = least(left_ms(), $SEARCH_MS);
    my $until_ms = uptime_ms() + $limit_ms;
    my $run = sub {
        my $left_ms = $until_ms - uptime_ms();
        return (undef, '') if $left_ms <= 0;
        return ref $_[0] ? in_child($left_ms, @_) : run_program($left_ms, @_);
    };
    my @disks = local_disks($run);
    my $uuid = uuid_behind_device($run, @disks) // return;
    my $recorded = $uuid eq $sought ? 'yes' : is_on_some_disk($sought, $run, @disks) // return;
    print_report("uuid=$uuid recorded=$recorded");
}

# Returns the block devices as { path, number, folder, is_closed }. A closed one must not be opened.
sub local_disks {
    my ($run) = @_;
    my @disks = map {
        my $folder = "/sys/class/block/$_";
        +{ path => '/dev/' . tr{!}{/}r, number => device_number($folder), folder => $folder };
    } names_in('/sys/class/block');
    my @drbd = grep { $_->{number} =~ /^$DRBD_MAJOR:/ } @disks or return @disks;
    my %is_primary = map { ("$DRBD_MAJOR:$_" => 1) } primary_minors($run);
    $_->{is_closed} = !$is_primary{$_->{number}} for @drbd;
    return @disks;
}

sub primary_minors {
    my ($run) = @_;
    my (undef, $text) = $run->(qw(drbdsetup events2 --now all));
    my %role = $text =~ /^exists resource name:(\S+) role:(\w+)/mg;
    my %resource = reverse $text =~ /^exists device name:(\S+) .*?\bminor:(\d+)/mg;
    return grep { ($role{$resource{$_}} // '') eq 'Primary' } keys %resource;
}

# Returns the UUID, 'none', or undef if that is not known.
sub uuid_behind_device {
    my ($run, @disks) = @_;
    my $path = path_of_device($run, @disks) // return undef;
    my ($code, $number) = $run->(sub {
        print 'image' if -f $path;
        print major_minor((stat _)[6]) if -b _;
        return 0;
    });
    return undef if !defined $code;
    # A DRBD device exists only while its resource is up.
    return $path =~ m{^/dev/drbd} ? undef : 'none' if $number eq '';
    my ($disk) = grep { $_->{number} eq $number } @disks;
    return undef if $disk ? $disk->{is_closed} : $number =~ /^$DRBD_MAJOR:/;
    return uuid_on($disk // { path => $path }, $run);
}

# Resolves a label or UUID like `resolve_device`, but opens no closed device. Returns '' if no disk
# has it.
sub path_of_device {
    my ($run, @disks) = @_;
    my ($tag, $value) = device_tag() or return parameter('device');
    my $link = '/dev/disk/by-' . lc($tag) . "/$value";
    return $link if -b $link;
    return undef if grep { $_->{is_closed} } @disks;
    my @paths = map { $_->{path} } grep { is_worth_reading($_) } @disks or return '';
    my ($code, $text) = $run->(tag_search_command($tag, $value, @paths));
    return undef if !defined $code;
    return $text =~ m{^(/dev/.*)}m ? $1 : '';
}

# Returns 'yes', 'no', or undef. A closed DRBD device is represented by the disk below it.
sub is_on_some_disk {
    my ($sought, $run, @disks) = @_;
    my $answer = 'no';
    for my $disk (grep { !$_->{is_closed} && is_worth_reading($_) } @disks) {
        my $uuid = uuid_on($disk, $run);
        return 'yes' if ($uuid // '') eq $sought;
        $answer = undef if !defined $uuid;
    }
    return $answer;
}

# False for an empty device, and for a path of a multipath device, which may be a passive one.
sub is_worth_reading {
    my ($disk) = @_;
    my $folder = $disk->{folder};
    return 0 if is_empty($disk) || !-b $disk->{path};
    $folder .= '/..' if -e "$folder/partition";
    return !grep { (read_file("$folder/holders/$_/dm/uuid") // '') =~ /^mpath-/ }
        names_in("$folder/holders");
}

# An extended partition has two sectors, which is too small for a file system.
sub is_empty {
    my ($disk) = @_;
    return defined $disk->{folder} && (read_file("$disk->{folder}/size") // 0) < 8;
}

sub uuid_on {
    my ($disk, $run) = @_;
    my $path = $disk->{path};
    # blkid reads through the cache, and takes a dead disk for a blank one.
    my ($code, $text) = $run->(read_command($path));
    # A container that may not open a device cannot mount it either.
    return 'none' if is_empty($disk) || ($code && $text =~ /No medium found|not permitted/);
    return undef if ($code // 1) != 0 || $text eq '';
    $run->('dd', "if=$path", qw(iflag=nocache count=0 status=none))
        if !is_visible({ device => $disk->{number} // '', source => $path });
    my ($uuid) = read_signature($path, 'any', $run) or return undef;
    return $uuid eq '' ? 'none' : uuid_word($uuid);
}

1;
