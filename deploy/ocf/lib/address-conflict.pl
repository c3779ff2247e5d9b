# Detects whether another machine uses an IPv4 address, with ARP probes (RFC 5227, 2.1). Licence:
# Apache-2.0. Needs the libraries that IPaddr2 loads.
use strict;

# Linux: packet(7), arp(7).
my ($AF_PACKET, $SOCK_DGRAM, $ETH_P_ARP, $ETH_P_IP, $ARP_REQUEST) = (17, 2, 0x0806, 0x0800, 1);
my ($PROBES, $PROBE_MS, $NOBODY) = (2, 500, "\0" x 4);

# True if another machine answers for the address. Dies if the probe cannot be sent.
sub is_taken {
    my ($card, $address) = @_;
    my $to = link_layer_address($card);
    my $protocol = unpack('S', pack('n', $ETH_P_ARP));
    my $socket;
    socket($socket, $AF_PACKET, $SOCK_DGRAM, $protocol) && bind($socket, $to) or die "$!\n";
    my $mac = $card->{address};
    my $probe = pack('n n C C n', $card->{type}, $ETH_P_IP, length $mac, 4, $ARP_REQUEST)
        . $mac . $NOBODY . "\0" x length($mac) . $address;
    for (1 .. $PROBES) {
        defined send($socket, $probe, 0, $to) or die "$!\n";
        my $until_ms = uptime_ms() + $PROBE_MS;
        while ((my $left_ms = $until_ms - uptime_ms()) > 0) {
            vec(my $wait = '', fileno($socket), 1) = 1;
            next if select($wait, undef, undef, $left_ms / 1000) <= 0;
            defined recv($socket, my $packet, 256, 0) or next;
            return 1 if sender_of($packet) eq $address;
        }
    }
    return 0;
}

sub sender_of {
    my ($packet) = @_;
    return '' if length $packet < 8;
    my $mac_length = unpack('x4 C', $packet);
    return length $packet < 12 + $mac_length ? '' : substr($packet, 8 + $mac_length, 4);
}

1;
