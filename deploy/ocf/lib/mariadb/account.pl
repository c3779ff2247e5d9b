# Accesses the files of the server's account with only its rights, so that no link in its
# directories can direct root elsewhere. See deploy/ocf/README.md, "What the agents trust".
# Licence: Apache-2.0.
use strict;
use Fcntl qw(O_CREAT O_EXCL O_NOCTTY O_NOFOLLOW O_NONBLOCK O_RDONLY O_WRONLY);

my $LOOKUP_MS = 5_000;
my $TEXT_BYTES_MAX = 1 << 20;
my $account;

# Runs a sub with the effective ids of the account. The account cannot trace this process meanwhile,
# because the real user stays root.
sub as_owner {
    my ($code) = @_;
    return $code->() if $> != 0;
    $account //= look_up_account();
    local $) = $account->{groups};
    local $> = $account->{user};
    die 'cannot act as ' . parameter('user') . ": $!\n" if $> != $account->{user};
    return $code->();
}

# Another process asks, because a directory service may hang.
sub look_up_account {
    my $limit_ms = least($LOOKUP_MS, left_ms() / 4);
    my (undef, $text) = run_program($limit_ms, 'id', '--', parameter('user'));
    my ($user, $group, $others) = $text =~ /^uid=(\d+)\S* gid=(\d+).*? \S+=(\d.*)$/m
        or die 'the user ' . parameter('user') . " cannot be found: check the parameter user\n";
    return { user => $user, groups => join ' ', $group, $group, $others =~ /(?:^|,)(\d+)/g };
}

# Returns a handle for reading a regular file, or undef.
sub open_owned {
    my ($path) = @_;
    return undef if !-f $path;
    my $file;
    my $flags = O_RDONLY | O_NONBLOCK | O_NOCTTY;
    my $is_open = eval { as_owner(sub { sysopen($file, $path, $flags) }) };
    # Release 0.7.0 gave the agent's own files to the owner of the data directory, who may be root
    $is_open ||= $path =~ m{/quorate-[\w.]+\z} && sysopen($file, $path, $flags | O_NOFOLLOW)
        && (stat $file)[3] == 1 && (stat _)[4] == 0;
    return $is_open && -f $file ? $file : undef;
}

# Returns '' for a file that cannot be read.
sub owned_text {
    my ($path) = @_;
    my $file = open_owned($path) // return '';
    read($file, my $text, $TEXT_BYTES_MAX) or return '';
    return $text;
}

sub create_file {
    my ($path, $mode) = @_;
    return as_owner(sub {
        unlink $path;
        sysopen(my $file, $path, O_WRONLY | O_CREAT | O_EXCL, $mode // 0600)
            or die "cannot create $path: $!\n";
        return $file;
    });
}

# Returns the number of removed files.
sub remove_files {
    my (@paths) = @_;
    return eval { as_owner(sub { unlink @paths }) } // 0;
}

sub rename_file {
    my ($from, $to) = @_;
    as_owner(sub { rename $from, $to or die "cannot create $to: $!\n" });
}

sub sync_files {
    my (@arguments) = @_;
    as_owner(sub { must_run('sync', @arguments) });
}

# Runs a program that creates $path: as root only if the account cannot change the way to it.
sub create_with {
    my ($path, @words) = @_;
    return must_run(@words) if $> != 0 || is_closed_to_account($path =~ s{[^/]*/*\z}{}r);
    must_run('setpriv', '--reuid', parameter('user'), '--regid', parameter('group'),
        '--init-groups', @words);
}

# A directory that is yet to be created counts as its nearest existing parent.
sub is_closed_to_account {
    my ($directory) = @_;
    return 0 if $directory !~ m{^/};
    $account //= look_up_account();
    my %is_own_group = map { $_ => 1 } split ' ', $account->{groups};
    my ($path, $is_shared) = ('', 0);
    for my $name ($directory =~ m{[^/]+}g) {
        $path .= "/$name";
        my ($mode, $user, $group) = (lstat $path)[2, 4, 5];
        last if !defined $mode;
        return 0 if $user == $account->{user};
        return 0 if -l _ && !is_closed_to_account(link_target($path));
        next if -l $path;
        $is_shared = $mode & ($is_own_group{$group} ? 022 : 002);
        # Only its owner can replace an entry of a sticky directory
        return 0 if $is_shared && !($mode & 01000);
    }
    return !$is_shared;
}

sub link_target {
    my ($link) = @_;
    return '' if !-d $link; # also ends a loop of links
    my $target = readlink $link;
    return $target =~ m{^/} ? $target : $link =~ s{[^/]*\z}{$target}r;
}

1;
