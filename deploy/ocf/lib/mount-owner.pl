# Decides whether a mount belongs to this file system resource. Licence: Apache-2.0.
#
# Mistaking our mount for a foreign one would let a second node mount the disk, so "foreign" needs
# proof. The path in `device` is not enough: it can vanish or lead to another disk while ours is
# mounted. The agent therefore also records its mount in the state directory. Part of
# file-system.pl.
use strict;

my $LOOKUP_MS = 2_000;
my $BLKID_FOUND_NOTHING = 2;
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
    return compare_disk($mount) if has_disk_type() && ($device =~ m{^/[^/]} || device_tag());
    # A server or an export can have several names, so a different source proves nothing.
    my $is_same = $mount->{source} =~ s{/+\z}{}r eq $device =~ s{/+\z}{}r;
    return $is_same || is_recorded($mount) ? 'ours' : 'unknown';
}

sub compare_disk {
    my ($mount) = @_;
    return 'foreign' if $FAMILY{$mount->{fstype}};
    my $has_device = $mount->{device} !~ /^0:/ || $mount->{source} =~ m{^/};
    return 'foreign' if !$has_device && $NAMES_DEVICE{parameter('fstype')};
    my $device = resolve_device(least(left_ms(), $LOOKUP_MS)) // return 'unknown';
    my $wanted = identity_of($device) // return 'unknown';
    my ($number) = block_device($mount) =~ /(\d+:\d+)\z/;
    return 'ours' if $number eq $wanted;
    my ($image) = split /\n/, read_file("/sys/dev/block/$number/loop/backing_file") // '';
    return 'ours' if defined $image && (identity_of($image) // '') eq $wanted;
    # Another device can still be our disk: a second path to it, or a path that has died.
    my $mounted = uuid_of($mount->{source}) // return 'unknown';
    return 'ours' if is_btrfs_member($wanted, $mounted);
    my $configured = uuid_of($device) // return is_blank($device) ? 'foreign' : 'unknown';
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
    return 'unknown' if !defined $path || $mount->{root} =~ m{//deleted\z};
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

# Returns the UUID of the file system on a device, '' if it has none, or undef if none can be read.
sub uuid_of {
    my ($device) = @_;
    return look_up(sub { become(qw(blkid -p -s UUID -o value --), $device) });
}

# True if a device works but has no file system. blkid also finds nothing on a dead device.
sub is_blank {
    my ($device) = @_;
    return 0 if !length look_up(sub { become(read_command($device)) });
    my ($code) = run_program(least(left_ms(), $LOOKUP_MS), qw(blkid -p --), $device);
    return ($code // 0) == $BLKID_FOUND_NOTHING;
}

# Runs a sub in a child process. Returns its output, or undef if it fails or hangs.
sub look_up {
    my ($work) = @_;
    my ($code, $text) = in_child(least(left_ms(), $LOOKUP_MS), $work);
    return ($code // 1) == 0 ? $text =~ s/\n\z//r : undef;
}

my @RECORDED = qw(directory device root source fstype);

sub record_of {
    my ($mount) = @_;
    return join("\0", @$mount{@RECORDED});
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

sub is_recorded {
    my ($mount) = @_;
    return (read_file(record_file()) // '') eq record_of($mount);
}

# Returns the recorded mount, which may be gone by now, or an empty list.
sub recorded_mount {
    my @values = split /\0/, read_file(record_file()) // '';
    return if @values != @RECORDED;
    return { map { $_ => shift @values } @RECORDED };
}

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

# A failure is only logged: without the record, the devices are compared.
sub record_mount {
    my ($mount) = @_;
    my ($path, $file) = record_file();
    mkdir $path =~ s{/[^/]*\z}{}r;
    open($file, '>', $path) && syswrite($file, record_of($mount)) or log_line("$path: $!");
}

sub forget_mount {
    unlink record_file();
}

1;
