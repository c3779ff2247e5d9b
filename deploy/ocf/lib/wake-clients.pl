# Makes the TCP clients of an address reconnect after it moves to this machine. Licence: Apache-2.0.
#
# A client waiting for a reply from a dead machine would wait until its own timeout. An invalid ACK
# (a "tickle ACK") makes it send an ACK back. This kernel does not know the connection and answers
# with RST, so the client reconnects. The executors exchange the client lists
# (services/executor/src/clients/share-floating-ip-tcp-clients.ts).
use strict;

# Linux: raw(7), proc(5); RFC 791, RFC 9293, RFC 8200.
my ($AF_INET, $AF_INET6, $SOCK_RAW, $IPPROTO_RAW, $IPPROTO_TCP) = (2, 10, 3, 255, 6);
my ($TCP_ACK, $WINDOW, $HOPS) = (0x10, 1_024, 64);

# How long to wait for the server to listen. A client woken earlier would be refused.
my $SERVER_MS = 60_000;
my $LOOK_MS = 50;
# Repeat the ACK, because packets can be lost and neighbours may learn the new MAC address late.
my @REPEAT_MS = (300, 1_000, 2_000);

# Wakes each client as soon as its server port is listening on this machine.
sub wake_clients {
    my ($address, @waiting) = @_;
    my $socket;
    my $family = length $address == 4 ? $AF_INET : $AF_INET6;
    socket($socket, $family, $SOCK_RAW, $IPPROTO_RAW) or die "no packet can be sent: $!\n";
    my @woken;
    for (my $left_ms = $SERVER_MS; @waiting && $left_ms > 0; $left_ms -= $LOOK_MS) {
        my $served = served_ports($address);
        my @due = grep { $served->{ $_->[2] } } @waiting;
        if (@due) {
            send_ack($socket, $address, $_) for @due;
            push @woken, @due;
            @waiting = grep { !$served->{ $_->[2] } } @waiting;
        }
        pause_ms($LOOK_MS);
    }
    for my $wait_ms (@REPEAT_MS) {
        pause_ms($wait_ms);
        send_ack($socket, $address, $_) for @woken;
    }
}

# Returns the TCP ports that are listening on this address or on the wildcard address.
sub served_ports {
    my ($address) = @_;
    my @places = ('0' x 8, '0' x 32, join '', map { sprintf '%08X', $_ } unpack('L*', $address));
    my %is_served;
    for my $table (qw(/proc/net/tcp /proc/net/tcp6)) {
        open(my $lines, '<', $table) or next;
        while (<$lines>) {
            my ($place, $port) = /^\s*\d+: ([0-9A-F]+):([0-9A-F]{4}) \S+ 0A / or next;
            $is_served{ hex $port } = 1 if grep { $_ eq $place } @places;
        }
    }
    return \%is_served;
}

sub send_ack {
    my ($socket, $address, $client) = @_;
    my ($to, $port, $server_port) = @$client;
    my $packet = ip_header($address, $to) . tcp_ack($address, $to, $server_port, $port);
    my $place = length $to == 4 ? pack('S n a4 x8', $AF_INET, 0, $to)
        : pack('S n N a16 L', $AF_INET6, 0, 0, $to, 0);
    send($socket, $packet, 0, $place);
}

# The kernel fills in the checksum and the identification of IPv4.
sub ip_header {
    my ($from, $to) = @_;
    return pack('C C n n n C C n a4 a4', 0x45, 0, 40, 0, 0, $HOPS, $IPPROTO_TCP, 0, $from, $to)
        if length $to == 4;
    return pack('N n C C a16 a16', 6 << 28, 20, $IPPROTO_TCP, $HOPS, $from, $to);
}

sub tcp_ack {
    my ($from, $to, $source, $target) = @_;
    my $segment = sub {
        my ($sum) = @_;
        return pack('n n N N C C n n n', $source, $target, 0, 0, 5 << 4, $TCP_ACK, $WINDOW, $sum, 0);
    };
    my $pseudo_header = $from . $to . pack('N N', 20, $IPPROTO_TCP);
    my $sum = unpack('%32n*', $pseudo_header . $segment->(0));
    $sum = ($sum & 0xffff) + ($sum >> 16) while $sum >> 16;
    return $segment->(~$sum & 0xffff);
}

1;
