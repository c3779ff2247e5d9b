# Announces an address to the neighbours on an interface: IPv4 by gratuitous ARP, IPv6 by
# unsolicited neighbour advertisements (RFC 4861, 7.2.6). Licence: Apache-2.0.
#
# Loads no modules, because clients keep sending to the old node until the announcement goes out.
# Functions die with a one-line reason on failure.
use strict;

require(__FILE__ =~ s{[^/]*\z}{network.pl}r);

our $AF_INET6;

# Linux: packet(7), arp(7), ipv6(7); RFC 4861, 4.4.
my ($AF_PACKET, $SOCK_DGRAM, $SOCK_RAW, $ETH_P_ARP, $ETH_P_IP) = (17, 2, 3, 0x0806, 0x0800);
my ($ARP_REQUEST, $ARP_REPLY) = (1, 2);
my ($IPPROTO_IPV6, $IPPROTO_ICMPV6, $IPV6_MULTICAST_HOPS) = (41, 58, 18);
my ($ADVERTISEMENT, $ROUTER, $OVERRIDE, $TARGET_LINK_ADDRESS) = (136, 0x80, 0x20, 2);
my $ALL_NODES = "\xff\x02" . "\0" x 13 . "\x01";

my $POLL_MS = 50;
# Timeout for the carrier. An interface that was just brought up has none yet, and silently drops
# packets.
my $CARRIER_MS = 5_000;

# Waits until the interface has a carrier, and returns it. Returns undef, which is not an error, if
# it has no neighbours (loopback or a tunnel).
sub ready_card {
    my ($name) = @_;
    for (my $left_ms = $CARRIER_MS; ; $left_ms -= $POLL_MS) {
        my $card = read_card(name => $name) // die "$name: $!\n";
        return undef if !has_neighbours($card);
        return $card if $card->{up} && $card->{carrier};
        die "$name " . ($card->{up} ? 'has no carrier' : 'is down') . "\n" if $left_ms <= 0;
        pause($POLL_MS);
    }
}

sub has_neighbours {
    my ($card) = @_;
    return !$card->{alone} && $card->{address} ne '';
}

# Builds the packets for `announce`. $mac defaults to the interface's address. An IPv6 address must
# already be usable, because it is the source address.
sub prepare_announcement {
    my ($card, $address, $mac) = @_;
    $mac //= $card->{address};
    return length $address == 4 ? prepare_arp($card, $address, $mac)
        : prepare_advertisement($card, $address, $mac);
}

# Sends the announcement once. Returns the error if any packet could not be sent.
sub announce {
    my ($announcement) = @_;
    my $trouble;
    for my $packet (@{ $announcement->{packets} }) {
        $trouble = "$!" if !defined send($announcement->{socket}, $packet, 0, $announcement->{to});
    }
    return $trouble;
}

# Builds both an ARP request and a reply, because some systems accept only one of them. Closing a
# packet socket takes milliseconds, so a caller with many addresses passes its own.
sub prepare_arp {
    my ($card, $address, $mac, $socket) = @_;
    $socket or socket($socket, $AF_PACKET, $SOCK_DGRAM, 0) or die "no packet can be sent: $!\n";
    my $head = pack('n n C C', $card->{type}, $ETH_P_IP, length $mac, 4);
    my @packets = map {
        my ($operation, $target) = @$_;
        $head . pack('n', $operation) . $mac . $address . $target . $address;
    } [$ARP_REQUEST, "\0" x length $mac], [$ARP_REPLY, $mac];
    return { socket => $socket, to => link_layer_address($card), packets => \@packets };
}

# Builds a struct sockaddr_ll. The kernel needs at least 8 address bytes, and accepts InfiniBand's
# 20. The default is an ARP broadcast.
sub link_layer_address {
    my ($card, $to, $protocol) = @_;
    $to //= $card->{broadcast};
    $protocol //= $ETH_P_ARP;
    my $head = pack('S n l S C C', $AF_PACKET, $protocol, $card->{index}, 0, 0, length $to);
    return $head . $to . "\0" x (length $to < 8 ? 8 - length $to : 0);
}

# Builds a neighbour advertisement from the announced address. The kernel computes the checksum.
sub prepare_advertisement {
    my ($card, $address, $mac) = @_;
    my $socket;
    socket($socket, $AF_INET6, $SOCK_RAW, $IPPROTO_ICMPV6)
        && setsockopt($socket, $IPPROTO_IPV6, $IPV6_MULTICAST_HOPS, pack('i', 255))
        or die "no packet can be sent: $!\n";
    bind($socket, internet_address($card, $address))
        or die "it cannot be used on this machine: $!\n";
    my $flags = $OVERRIDE | (is_router($card) ? $ROUTER : 0);
    my $packet = pack('C C n C x3 a16', $ADVERTISEMENT, 0, 0, $flags, $address);
    $packet .= link_address_option($TARGET_LINK_ADDRESS, $mac);
    return { socket => $socket, to => internet_address($card, $ALL_NODES), packets => [$packet] };
}

# struct sockaddr_in6.
sub internet_address {
    my ($card, $address) = @_;
    return pack('S n N a16 L', $AF_INET6, 0, 0, $address, $card->{index});
}

# True if the interface forwards. A router must set the router flag, or its neighbours drop it from
# their router lists.
sub is_router {
    my ($card) = @_;
    open(my $in, '<', "/proc/sys/net/ipv6/conf/$card->{name}/forwarding") or return 0;
    return (<$in> // 0) > 0;
}

# Builds the link-layer address option, whose length is in units of 8 bytes. InfiniBand addresses
# are padded with leading zeros (RFC 4391, 9.3).
sub link_address_option {
    my ($type, $to) = @_;
    my $value = "\0" x (-(2 + length $to) % 8) . $to;
    return pack('C C', $type, (2 + length $value) / 8) . $value;
}

sub pause {
    my ($milliseconds) = @_;
    select(undef, undef, undef, $milliseconds / 1000);
}

1;
