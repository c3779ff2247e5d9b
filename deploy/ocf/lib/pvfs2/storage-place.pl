# Checks that a PVFS2 server's storage is on a file system that moves with it. Licence: Apache-2.0.
#
#   perl storage-place.pl DIRECTORY...      the directories need not exist; '' is an unknown one
#
# Succeeds if it is, or if the server has no Filesystem resources. Otherwise it prints the reason,
# and exits with 65 if the storage is provably elsewhere.
use strict;

our ($OCF_SUCCESS, $OCF_ERR_GENERIC);

BEGIN {
    my $folder = (__FILE__ =~ m{^/} ? '' : './') . __FILE__ =~ s{[^/]*\z}{}r;
    require "$folder$_" for qw(../agent.pl ../mounts.pl request.pl);
}

my $ELSEWHERE = 65;
my ($ENOENT, $ENOTDIR) = (2, 20);
my $O_PATH = 010_000_000;

my ($code, $text) = in_child(left_ms(), sub {
    my ($code, $text) = eval { judge(@ARGV) };
    print $text // $@;
    return $code // $OCF_ERR_GENERIC;
});
print defined $code ? $text : 'the policy-engine or the disk does not answer';
exit($code // $OCF_ERR_GENERIC);

sub judge {
    my (@paths) = @_;
    my ($kind, @directories) = request('mounts');
    die "the policy-engine does not answer\n" if $kind eq '';
    die "$directories[1]\n" if $kind ne 'ok';
    return $OCF_SUCCESS if !@directories;
    die "its paths are unknown: set them in fsconfig or an included file, and give each Include an absolute path\n"
        if grep { $_ eq '' } @paths;
    my %mount_point = map { $_->{id} => $_->{directory} } read_mounts();
    my @own = grep { $_->{path} eq ($mount_point{$_->{mount}} // '') } map { locate($_) // () } @directories;
    for my $path (@paths) {
        my $holder = nearest_existing($path);
        next if grep { $_->{mount} eq $holder->{mount} } @own;
        my $list = join ', ', @directories;
        return ($ELSEWHERE, "$path is not on a mounted file system of this server ($list)");
    }
    return $OCF_SUCCESS;
}

sub nearest_existing {
    my ($path) = @_;
    for (my $above = $path; $above =~ m{[^/]}; $above =~ s{[^/]*/*\z}{}) {
        my $found = locate($above);
        return $found if defined $found;
    }
    return locate('/');
}

# Returns the real path of a file and the id of its mount, or undef if it does not exist.
sub locate {
    my ($path) = @_;
    my $file;
    if (!sysopen($file, $path, $O_PATH)) {
        return undef if $! == $ENOENT || $! == $ENOTDIR;
        die "$path cannot be read: $!\n";
    }
    my $descriptor = fileno $file;
    my ($mount) = content("/proc/self/fdinfo/$descriptor") =~ /^mnt_id:\s*(\d+)/m
        or die "the mount of $path is unknown\n";
    return { path => readlink("/proc/self/fd/$descriptor"), mount => $mount };
}
