# Wakes the TCP clients of an address that has come to this machine. Licence: Apache-2.0.
#
# A client that waits for an answer from a machine without power waits until its own time-outs. An
# ACK that fits no connection makes it repeat its own, and the kernel here, which knows nothing of
# that, answers with RST: then the client connects again. Who was connected the executors tell each
# other (services/executor/src/clients/address-clients.ts).
use strict;

# Linux: raw(7), proc(5); RFC 791, RFC 9293, RFC 8200.
my ($AF_INET, $AF_INET6, $SOCK_RAW, $IPPROTO_RAW, $IPPROTO_TCP) = (2, 10, 3, 255, 6);
my ($TCP_ACK, $WINDOW, $HOPS) = (0x10, 1_024, 64);

# Its server may take a while to start: until then a client would be refused.
my $SERVER_MS = 60_000;
my $LOOK_MS = 50;
# A packet can be lost, and the neighbours may learn late where the address is.
my @REPEAT_MS = (300, 1_000, 2_000);

# Each as soon as its server listens here.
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

# Ports on which somebody listens at this address, or at all.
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
