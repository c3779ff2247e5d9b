/**
 * A Perl program that runs a command in a mount namespace in which no change to a file lasts. It
 * guards against careless agents, not hostile ones. Source: docs/internals/choices.md.
 *
 * Arguments: the numbers of four system calls, the files that did not fit in an earlier attempt
 * (one per line), then the command. Before the command starts, the program prints
 * `sandbox: hidden DIRECTORY` for each mount that it leaves out, or `sandbox: read-only`. If it
 * cannot start the command, it exits with `SANDBOX_FAILED`.
 */
export const SANDBOX_FAILED = 125;

/** unshare, mount, umount2 and pivot_root, for which Perl has no functions. */
export const SANDBOX_CALLS: Partial<Record<NodeJS.Architecture, readonly number[]>> = {
  arm64: [97, 40, 39, 41],
  loong64: [97, 40, 39, 41],
  ppc64: [282, 21, 52, 203],
  riscv64: [97, 40, 39, 41],
  s390x: [303, 21, 52, 217],
  x64: [272, 165, 166, 155],
};

export const SANDBOX_SCRIPT: string = String.raw`
my ($UNSHARE, $MOUNT, $UMOUNT, $PIVOT_ROOT) = map { $_ + 0 } splice @ARGV, 0, 4;
my @too_large = split /\n/, shift @ARGV;
my $LOG = qr{(?:\b|_)logs?(?:\b|_)|\.(?:out|err)\z};
my $LOG_BYTES_MAX = 1 << 20;
my ($MOUNT_SETATTR, $AT_FDCWD, $AT_RECURSIVE) = (442, -100, 0x8000);
my ($NEW_MOUNTS, $NEW_USERS, $DETACH) = (0x20000, 0x10000000, 2);
my ($REMOUNT, $BIND, $RECURSIVE, $SLAVE) = (0x20, 0x1000, 0x4000, 0x80000);
my %FLAGS = (ro => 1, nosuid => 2, nodev => 4, noexec => 8);
my %IS_KERNEL = map { $_ => 1 } qw(proc sysfs devtmpfs devpts cgroup cgroup2 configfs debugfs
    securityfs selinuxfs mqueue hugetlbfs nsfs nfsd rpc_pipefs);
# A mount point that every machine has and no agent needs, so that nothing has to be created
my $SCRATCH = '/proc/driver';
my $ROOT = "$SCRATCH/root";
my @hidden;

$| = 1;
if ($> == 0) { enter_overlays() } else { enter_read_only() }
exec { $ARGV[0] } @ARGV or fail("cannot run $ARGV[0]");

sub enter_overlays {
    syscall($UNSHARE, $NEW_MOUNTS) == 0 or fail('cannot create a mount namespace');
    mount('none', '/', '', $RECURSIVE | $SLAVE) or fail('cannot separate the mounts');
    my @all = read_mounts();
    my %is_permanent = map { $_ => 1 } permanent_devices(@all);
    my @shown;
    for my $mount (visible_mounts(@all)) {
        next if is_hidden($mount->{path});
        my $is_diskless = $mount->{type} eq 'tmpfs' || $IS_KERNEL{$mount->{type}};
        if ($is_diskless || $is_permanent{$mount->{device}}) { push @shown, $mount }
        else { hide($mount) }
    }
    mount('tmpfs', $SCRATCH, 'tmpfs', 0, 'size=64m') && mkdir $ROOT or fail('cannot mount a tmpfs');
    for my $mount (@shown) {
        next if is_hidden($mount->{path}) || show($mount);
        fail("cannot mount an overlay for $mount->{path}") if $mount->{path} =~ m{^/(proc|dev)?\z};
        hide($mount);
    }
    my ($new, $old) = ($ROOT, "$ROOT$SCRATCH");
    syscall($PIVOT_ROOT, $new, $old) == 0 or fail('cannot change the root');
    # LVM's commands must see each other's locks
    share($_) for listening_sockets(), '/run/lock/lvm';
    cover_large_logs(map({ files_beside($_) } @too_large), grep { m{^/} } values %ENV);
    chdir '/' and syscall($UMOUNT, $SCRATCH, $DETACH) == 0 or fail('cannot detach the old root');
    $ENV{SYSTEMD_IGNORE_CHROOT} = 1;
}

# The kernel allows other users no overlay over a directory with mounts below it.
sub enter_read_only {
    my ($user, $group) = ($>, $) + 0);
    syscall($UNSHARE, $NEW_USERS | $NEW_MOUNTS) == 0 or fail('cannot create a user namespace');
    for (['setgroups', 'deny'], ['uid_map', "$user $user 1"], ['gid_map', "$group $group 1"]) {
        my ($name, $text, $file) = @$_;
        open($file, '>', "/proc/self/$name") && syswrite($file, $text) or fail("cannot set $name");
    }
    my @all = read_mounts();
    my %is_permanent = map { $_ => 1 } permanent_devices(@all);
    for my $disk (grep { $_->{source} =~ m{^/dev/} && !$is_permanent{$_->{device}} } @all) {
        give_up("it would keep $disk->{path} mounted") if !$disk->{follows_host};
    }
    my ($path, $attributes) = ('/', pack('Q4', $FLAGS{ro}, 0, 0, 0));
    syscall($MOUNT_SETATTR, $AT_FDCWD, $path, $AT_RECURSIVE, $attributes, length $attributes) == 0
        or fail('cannot make the mounts read-only');
    print "sandbox: read-only\n";
}

# An overlay keeps its file system active after the machine has unmounted it, while another node may
# mount it. So only the file systems that the machine needs in order to boot get one.
sub permanent_devices {
    my %is_wanted = map { $_ => 1 } qw(/ /usr /var /etc /tmp /etc/hosts);
    for (grep { !/^\s*#/ } lines('/etc/fstab')) {
        my (undef, $path, $type, $options) = split;
        next if $type !~ /^(?:ext[234]|xfs|btrfs)\z/ || $options =~ /auto|nofail|_netdev|bind/;
        $is_wanted{unescaped($path) =~ s{(?<=.)/\z}{}r} = 1;
    }
    return map { $_->{device} } grep { $is_wanted{$_->{path}} } @_;
}

sub hide {
    my ($mount) = @_;
    syscall($UMOUNT, $mount->{path}, $DETACH) if !$mount->{follows_host};
    push @hidden, $mount->{path};
    print "sandbox: hidden $mount->{path}\n";
}

sub is_hidden {
    my ($path) = @_;
    return grep { index("$path/", "$_/") == 0 } @hidden;
}

# Makes a mount appear below the new root. Returns false if that fails.
sub show {
    my ($id, $path, $type, $flags) = @{$_[0]}{qw(id path type flags)};
    return mount($path, "$ROOT$path", '', $BIND) && bind_read_only('/proc/sys', 0)
        if $path eq '/proc';
    return bind_read_only($path, $flags)
        if $IS_KERNEL{$type} || $path =~ m{^/(?:dev\z|sys/)} || $flags & $FLAGS{ro} || !-d $path;
    my ($upper, $work) = ("$SCRATCH/upper$id", "$SCRATCH/work$id");
    my (undef, undef, $mode, undef, $user, $group) = stat $path;
    my $options = "lowerdir=.,upperdir=$upper,workdir=$work,index=off,xino=off";
    return mkdir($upper) && mkdir($work) && chown($user, $group, $upper) && chmod($mode, $upper)
        && chdir($path) && mount('overlay', "$ROOT$path", 'overlay', $flags, $options);
}

sub bind_read_only {
    my ($path, $flags) = @_;
    mount($path, "$ROOT$path", '', $BIND) or return;
    mount('none', "$ROOT$path", '', $REMOUNT | $BIND | $flags | $FLAGS{ro})
        or fail("cannot make $path read-only");
}

# A socket does not work through an overlay, and agents query systemd, sssd or the cluster.
sub listening_sockets {
    my %paths = map { m{^(?:\S+ +){3}00010000 (?:\S+ +){3}(/.*)} ? ($1, 1) : () }
        lines('/proc/net/unix');
    return grep { -S && !-l } keys %paths;
}

# Replaces a path with the machine's own, while the old root is still attached.
sub share {
    my ($directory, $name) = $_[0] =~ m{(.*/)(.*)};
    chdir $directory or return;
    my $path = readlink('/proc/self/cwd') . "/$name";
    mount("$SCRATCH$path", $path, '', $BIND) if !is_hidden($path);
}

# An overlay copies a whole file as soon as it is opened for writing. So the agent gets an empty
# file instead of a large log, as after a rotation. Needs the old root.
sub cover_large_logs {
    for my $path (grep { /$LOG/ } @_) {
        my ($device, $inode, $mode, undef, $user, $group, undef, $bytes) = stat $path;
        next if !-f _ || $bytes <= $LOG_BYTES_MAX || $mode & 0111;
        require POSIX;
        next if !POSIX::access($path, POSIX::W_OK());
        my ($empty, $file) = "$SCRATCH$SCRATCH/log$device-$inode";
        open($file, '>', $empty) && chown($user, $group, $empty) && chmod($mode, $empty)
            && mount($empty, $path, '', $BIND) or fail('cannot replace a large log');
    }
}

sub files_beside {
    my $directory = $_[0] =~ s{[^/]*\z}{}r;
    opendir(my $names, $directory) or return;
    return map { "$directory$_" } readdir $names;
}

sub read_mounts {
    return map {
        my ($head, $tail) = split / - /;
        my ($id, $parent, $device, undef, $path, $options) = split / /, $head;
        my ($type, $source) = split / /, $tail;
        my $flags = 0;
        $flags |= $FLAGS{$_} for split /,/, $options;
        +{  id => $id, parent => $parent, device => $device, path => unescaped($path),
            type => $type, source => $source, flags => $flags,
            follows_host => scalar($head =~ / master:/) };
    } lines('/proc/self/mountinfo');
}

# Returns the mounts that no other one covers, parents first.
sub visible_mounts {
    opendir(my $root, '/') or fail('cannot open /');
    my ($root_id) = map { /^mnt_id:\s*(\d+)/ } lines('/proc/self/fdinfo/' . fileno $root);
    my %visible = map { ('', $_) } grep { $_->{id} == $root_id } @_;
    give_up('/ is not a mount point') if !%visible;
    my %child = map { ("$_->{parent} $_->{path}", $_) } @_;
    for my $path (sort grep { m{^/.} } map { $_->{path} } @_) {
        my $above = $path;
        $above =~ s{/[^/]*\z}{} until $visible{$above};
        my $mount = $visible{$above};
        $visible{$path} = $mount while $mount = $child{"$mount->{id} $path"};
    }
    return @visible{sort keys %visible};
}

sub mount {
    my ($source, $target, $type, $flags, $options) = @_;
    return syscall($MOUNT, $source, $target, $type, $flags, $options // 0) == 0;
}

sub lines {
    open(my $file, '<', $_[0]) or return;
    return <$file>;
}

sub unescaped { return $_[0] =~ s/\\([0-7]{3})/chr oct $1/ger }
sub fail { give_up("$_[0]: $!") }

sub give_up {
    print STDERR "sandbox: $_[0]\n";
    exit ${SANDBOX_FAILED};
}
`;
