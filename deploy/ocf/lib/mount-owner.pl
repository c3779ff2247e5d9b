# Decides whether a mount belongs to this file system resource. Licence: Apache-2.0.
#
# Mistaking our mount for a foreign one would let a second node mount the disk, so "foreign" needs
# proof. The path in `device` is not enough: it can vanish or lead to another disk while ours is
# mounted. The agent therefore also records its mount. Part of file-system.pl.
use strict;

my $LOOKUP_MS = 2_000;
my $BLKID_FOUND_NOTHING = 2;
my $BTRFS_TOP_LEVEL = 5;
# Types without a block device. Types of one family can name the same mount.
my %FAMILY = (
    (map { $_ => 'nfs' } qw(aznfs efs nfs nfs4)),
    (map { $_ => 'cifs' } qw(cifs smb3 smbfs)),
    (map { $_ => 'overlay' } qw(overlay overlayfs)),
    (map { $_ => $_ } qw(ceph ramfs tmpfs zfs)),
);
# Types whose source in the mount table is always the path of a device.
my %NAMES_DEVICE = map { $_ => 1 } qw(btrfs ext2 ext3 ext4 f2fs gfs2 jfs ocfs2 vfat xfs);

my %owners;

# Returns the mounts on a directory that are ours or may be, with the topmost last.
sub own_mounts {
    my ($directory) = @_;
    return grep { is_recorded($_) || owner_of($_) ne 'foreign' } mounted_at($directory);
}

# Compares a mount with the parameters. Returns 'ours', 'foreign' or 'unknown'.
sub owner_of {
    my ($mount) = @_;
    return $owners{record_of($mount)} //= compare_mount($mount);
}

sub compare_mount {
    my ($mount) = @_;
    my ($device, $fstype) = (parameter('device'), parameter('fstype'));
    # An automount may mount our disk at any time.
    return 'unknown' if $device eq '' || $mount->{fstype} eq 'autofs';
    return compare_bind_mount($mount) if is_bind_mount();
    my ($wanted, $found) = @FAMILY{$fstype, $mount->{fstype}};
    return 'foreign' if $wanted && ($found ? $found ne $wanted : $mount->{device} !~ /^0:/);
    if (has_disk_type() && ($device =~ m{^/[^/]} || device_tag())) {
        my $owner = compare_disk($mount) // judge_by_evidence($mount, \&is_other_disk);
        return $owner if $owner eq 'foreign' || !is_other_subvolume($mount);
        # If only this mount keeps our disk active, it must go before another node mounts the disk.
        my @others = grep { $_->{device} eq $mount->{device} && !is_copy($_, $mount) }
            read_mounts();
        return @others || is_true(parameter('force_clones')) ? 'foreign' : 'unknown';
    }
    return 'ours' if $mount->{source} =~ s{/+\z}{}r eq $device =~ s{/+\z}{}r || is_recorded($mount);
    return judge_by_evidence($mount, \&is_other_source);
}

# $is_foreign is a test of mount-evidence.pl, which most actions need not load.
sub judge_by_evidence {
    my ($mount, $is_foreign) = @_;
    return 'unknown' if is_recorded($mount);
    require(__FILE__ =~ s{[^/]*\z}{mount-evidence.pl}r);
    return $is_foreign->($mount) ? 'foreign' : 'unknown';
}

sub is_disk_type {
    my ($fstype) = @_;
    return $NAMES_DEVICE{$fstype};
}

sub has_other_type {
    my ($mount) = @_;
    my @types = map { s/^ext\d\z/ext/r } grep { is_disk_type($_) }
        parameter('fstype'), $mount->{fstype};
    return @types == 2 && $types[0] ne $types[1];
}

sub is_other_subvolume {
    my ($mount) = @_;
    return 0 if !defined $mount->{subvolume} || is_bind_mount() || is_recorded($mount);
    my %option = subvolume_options();
    return "/$option{subvol}/" =~ s{/(?:\.?/)+}{/}gr ne subtree($mount, '')
        if length $option{subvol};
    my $id = $option{subvolid}
        // look_up(sub { become(qw(btrfs subvolume get-default), $mount->{directory}) }) // '';
    return $id =~ /^(?:ID )?(\d+)/ && ($1 || $BTRFS_TOP_LEVEL) != $mount->{subvolume};
}

sub subvolume_options {
    return parameter('options') =~ /(?:^|,)\s*(subvol|subvolid)="?([^,"]*)/g;
}

# Returns undef if one of the two disks is absent or cannot be read.
sub compare_disk {
    my ($mount) = @_;
    return 'foreign' if $FAMILY{$mount->{fstype}};
    my $has_device = $mount->{device} !~ /^0:/ || $mount->{source} =~ m{^/};
    return 'foreign' if !$has_device && $NAMES_DEVICE{parameter('fstype')};
    my $device = resolve_device(least(left_ms(), $LOOKUP_MS)) // return undef;
    my $wanted = identity_of($device) // return undef;
    my ($number) = block_device($mount) =~ /(\d+:\d+)\z/;
    return 'ours' if $number eq $wanted;
    my ($image) = split /\n/, read_file("/sys/dev/block/$number/loop/backing_file") // '';
    return 'ours' if defined $image && (identity_of($image) // '') eq $wanted;
    # Another device can still be our disk: a second path to it, or a path that has died.
    my $mounted = tag_of($mount->{source}, 'UUID') // return undef;
    return 'ours' if is_btrfs_member($wanted, $mounted);
    return 'unknown' if length $mounted && uuid_word($mounted) eq manager_says('quorate_disk_own');
    my $configured = tag_of($device, 'UUID') // return is_blank($device) ? 'foreign' : undef;
    return $mounted eq $configured ? 'unknown' : 'foreign';
}

# The mount table names only one of the devices of a btrfs file system.
sub is_btrfs_member {
    my ($number, $uuid) = @_;
    my $folder = "/sys/fs/btrfs/$uuid/devices";
    opendir(my $members, $folder) or return 0;
    return scalar grep { device_number("$folder/$_") eq $number } readdir $members;
}

# The mount table shows a bind mount as a subtree of the file system that holds its source.
sub compare_bind_mount {
    my ($mount) = @_;
    my $path = look_up(sub { become('readlink', '-e', '--', parameter('device')) });
    return 'unknown' if $mount->{root} =~ m{//deleted\z};
    return judge_by_evidence($mount, \&is_mounted_by_others) if !defined $path;
    my @holders = sort { length $a->{directory} <=> length $b->{directory} }
        grep { is_within($path, $_->{directory}) } read_mounts();
    my @matches = grep {
        my $below = substr($path, length $_->{directory});
        $_->{device} eq $mount->{device} && subtree($_, $below) eq subtree($mount, '');
    } @holders;
    return 'foreign' if !@matches;
    # The source may have been covered by another mount since.
    return $matches[-1] == $holders[-1] ? 'ours' : 'unknown';
}

# Returns the place of a path below a mount within its file system. NFS always shows / as the root,
# and has the subtree in its source.
sub subtree {
    my ($mount, $below) = @_;
    my $root = $mount->{fstype} =~ /^nfs4?\z/ ? $mount->{source} : $mount->{root};
    return "$root/$below/" =~ tr{/}{}sr;
}

# Returns MAJOR:MINOR of a block device, the inode of a regular file, or undef.
sub identity_of {
    my ($path) = @_;
    return look_up(sub {
        my @status = stat $path;
        return 1 if !@status || !(-b _ || -f _);
        print -b _ ? major_minor($status[6]) : "inode @status[0, 1]";
        return 0;
    });
}

# Returns a tag of a device, such as its UUID: '' if it has none, or undef if none can be read.
sub tag_of {
    my ($device, $tag) = @_;
    return look_up(sub { become(qw(blkid -p -o value -s), $tag, '--', $device) });
}

sub is_readable {
    my ($device) = @_;
    return length look_up(sub { become(read_command($device)) });
}

# True if a device works but has no file system. blkid also finds nothing on a dead device.
sub is_blank {
    my ($device) = @_;
    return 0 if !is_readable($device);
    my ($code) = run_program(least(left_ms(), $LOOKUP_MS), qw(blkid -p --), $device);
    return ($code // 0) == $BLKID_FOUND_NOTHING;
}

# Runs a sub in a child process. Returns its output, or undef if it fails or hangs.
sub look_up {
    my ($work) = @_;
    my ($code, $text) = in_child(least(left_ms(), $LOOKUP_MS), $work);
    return ($code // 1) == 0 ? $text =~ s/\n\z//r : undef;
}

1;
