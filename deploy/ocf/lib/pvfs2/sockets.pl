# Finds the TCP sockets on which a process listens. pvfs2-server uses IPv4 only. Licence: Apache-2.0.
use strict;

my ($AF_INET, $SOCK_STREAM) = (2, 1);
my $LISTEN = '0A';
my $ANY = '0.0.0.0';

# Returns { address, port } for each listening socket of process $pid, or undef if its descriptors
# cannot be read.
sub listeners_of {
    my ($pid) = @_;
    opendir(my $descriptors, "/proc/$pid/fd") or return undef;
    my @inodes = map { (readlink("/proc/$pid/fd/$_") // '') =~ /^socket:\[(\d+)\]\z/ } readdir $descriptors;
    return [] if !@inodes; # reading the table takes milliseconds
    my %listener = all_listeners();
    return [map { $listener{$_} // () } @inodes];
}

# Returns the listening sockets of this network namespace, by inode. Source: proc(5).
sub all_listeners {
    open(my $table, '<', '/proc/net/tcp') or die "/proc/net/tcp cannot be read: $!\n";
    my %listener;
    while (my $line = <$table>) {
        my (undef, $local, undef, $state, @rest) = split ' ', $line;
        my ($address, $port) = $local =~ /^([0-9A-F]{8}):([0-9A-F]{4})\z/ or next;
        # The kernel lists the connections last, and a server may have thousands.
        last if $state ne $LISTEN;
        $listener{$rest[5]} = { address => dotted(pack 'L', hex $address), port => hex $port };
    }
    return %listener;
}

# True if a connection to one of the addresses, at $port, arrives at the listener.
sub accepts {
    my ($listener, $port, @addresses) = @_;
    return 0 if $listener->{port} ne $port;
    return grep { is_wildcard($listener) ? is_local($_) : $_ eq $listener->{address} } @addresses;
}

sub is_wildcard {
    my ($listener) = @_;
    return $listener->{address} eq $ANY;
}

sub is_local {
    my ($address) = @_;
    socket(my $socket, $AF_INET, $SOCK_STREAM, 0) or die "no socket can be made: $!\n";
    return bind($socket, pack('S n C4 x8', $AF_INET, 0, split /\./, $address));
}

sub is_numeric {
    my ($host) = @_;
    return $host =~ /^(?:(?:0|[1-9]\d{0,2})\.){3}(?:0|[1-9]\d{0,2})\z/a;
}

# Returns the addresses of a host, or an empty list if it is unknown or the resolver is silent.
sub addresses_of {
    my ($host, $limit_ms) = @_;
    return $host if is_numeric($host);
    my (undef, $text) = in_child($limit_ms, sub {
        my (undef, undef, undef, undef, @found) = gethostbyname $host;
        print dotted($_), "\n" for @found;
        return 0;
    });
    return grep { is_numeric($_) } split /\n/, $text;
}

sub dotted {
    my ($packed) = @_;
    return join '.', unpack 'C4', $packed;
}

1;
