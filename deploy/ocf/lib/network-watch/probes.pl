# Sends ARP requests and neighbour solicitations on one interface, and reads their answers. Licence:
# Apache-2.0.
#
# A packet socket bypasses the routes, the neighbour cache and rp_filter. A prober has `card`, and
# `sender` if this node has an address to send from.
use strict;
use warnings;

# Linux: packet(7), socket(7), arp(7); RFC 4861, 4.3 and 4.4.
my ($AF_PACKET, $SOCK_DGRAM, $SOL_SOCKET, $SO_ATTACH_FILTER, $MSG_DONTWAIT) = (17, 2, 1, 26, 0x40);
my ($ETH_P_IP, $ETH_P_ARP, $ETH_P_IPV6, $PACKET_MULTICAST) = (0x0800, 0x0806, 0x86dd, 2);
my ($ARPHRD_ETHER, $ARPHRD_IEEE802, $ARP_REQUEST, $ARP_REPLY) = (1, 6, 1, 2);
my ($ICMPV6, $SOLICITATION, $ADVERTISEMENT, $SOLICITED, $SOURCE_LINK_ADDRESS)
    = (58, 135, 136, 0x40, 1);
my $SOLICITED_NODES = "\xff\x02" . "\0" x 9 . "\x01\xff";
# Classic BPF: the kernel's Documentation/networking/filter.rst.
my ($LOAD_WORD, $LOAD_HALF, $LOAD_BYTE, $IF_EQUAL, $IF_ABOVE, $RETURN)
    = (0x20, 0x28, 0x30, 0x15, 0x25, 0x06);
my ($PACKET_TYPE, $INTERFACE) = (0xffff_f004, 0xffff_f008);

my ($PACKET_BYTES, $PACKETS_MAX) = (128, 256);

# Lets the prober receive the answers of these neighbours, and nothing else.
sub listen_for {
    my ($prober, @neighbours) = @_;
    return delete @{$prober}{qw(socket filter)} if !@neighbours;
    my $card = $prober->{card};
    $prober->{protocol} = length $neighbours[0] == 4 ? $ETH_P_ARP : $ETH_P_IPV6;
    my $filter = answer_filter($card, @neighbours);
    return if $filter eq ($prober->{filter} // '');
    my $is_new = !$prober->{socket};
    my $program = pack('S x![P] P', length($filter) / 8, $filter);
    (!$is_new || socket($prober->{socket}, $AF_PACKET, $SOCK_DGRAM, 0))
        && setsockopt($prober->{socket}, $SOL_SOCKET, $SO_ATTACH_FILTER, $program)
        && (!$is_new || bind($prober->{socket}, link_layer_address($card, '', $prober->{protocol})))
        or die "no probe can be sent on $card->{name}: $!\n";
    $prober->{filter} = $filter;
}

# A socket also gets the packets of the VLANs on its interface, and those flooded for other hosts.
# The filter compares only the last four bytes of an address.
sub answer_filter {
    my ($card, @neighbours) = @_;
    my ($drop, $accept) = map { [$RETURN, 0, 0, $_] } 0, $PACKET_BYTES;
    my $require = sub {
        my ($load, $offset, $value) = @_;
        return ([$load, 0, 0, $offset], [$IF_EQUAL, 1, 0, $value], $drop);
    };
    my @program = (
        [$LOAD_WORD, 0, 0, $PACKET_TYPE], [$IF_ABOVE, 0, 1, $PACKET_MULTICAST], $drop,
        $require->($LOAD_WORD, $INTERFACE, $card->{index}),
    );
    if (length $neighbours[0] == 4) {
        push @program, $require->($LOAD_HALF, 6, $ARP_REPLY);
        push @program, [$LOAD_WORD, 0, 0, 8 + length $card->{address}];
    } else {
        push @program, $require->($LOAD_BYTE, 6, $ICMPV6);
        push @program, $require->($LOAD_BYTE, 40, $ADVERTISEMENT);
        push @program, [$LOAD_WORD, 0, 0, 60];
    }
    push @program, [$IF_EQUAL, 0, 1, unpack('N', substr($_, -4))], $accept for @neighbours;
    return join('', map { pack('S C C L', @$_) } @program, $drop);
}

# Sends to $mac, or else to all. Returns the error if the probe could not be sent.
sub send_probe {
    my ($prober, $target, $mac, $is_peer) = @_;
    my ($packet, $to) = length $target == 4 ? (arp_probe($prober, $target, $is_peer), $mac)
        : solicitation($prober, $target, $mac);
    my $address = link_layer_address($prober->{card}, $to, $prober->{protocol});
    return defined send($prober->{socket}, $packet, $MSG_DONTWAIT, $address) ? undef : "$!";
}

# Without a sender, a request looks like a claim to the target address (RFC 5227), and the network
# manager of a peer that is just configuring it would give it up. Network managers ignore the
# hardware type of IEEE 802, which Linux answers like that of Ethernet.
sub arp_probe {
    my ($prober, $target, $is_peer) = @_;
    my ($type, $mac) = @{ $prober->{card} }{qw(type address)};
    $type = $ARPHRD_IEEE802 if $is_peer && !defined $prober->{sender} && $type == $ARPHRD_ETHER;
    return pack('n n C C n', $type, $ETH_P_IP, length $mac, 4, $ARP_REQUEST)
        . $mac . ($prober->{sender} // "\0" x 4) . "\0" x length($mac) . $target;
}

# Returns the packet and its link-layer destination. The source is never unspecified, because that
# would make the target's duplicate address detection fail.
sub solicitation {
    my ($prober, $target, $to) = @_;
    my $mac = $prober->{card}{address};
    my $source = $prober->{sender} // link_local_of($mac);
    my $destination = defined $to ? $target : $SOLICITED_NODES . substr($target, -3);
    $to //= "\x33\x33" . substr($destination, -4) if length $mac == 6;
    my $body = pack('C x7 a16', $SOLICITATION, $target)
        . link_address_option($SOURCE_LINK_ADDRESS, $mac);
    my $sum = unpack('%32n*', $source . $destination . pack('N N', length $body, $ICMPV6) . $body);
    $sum = ($sum & 0xffff) + ($sum >> 16) while $sum > 0xffff;
    substr($body, 2, 2) = pack('n', ~$sum & 0xffff);
    my $head = pack('N n C C', 6 << 28, length $body, $ICMPV6, 255);
    return ($head . $source . $destination . $body, $to);
}

# The link-local address that a hardware address stands for (RFC 4291, appendix A).
sub link_local_of {
    my ($mac) = @_;
    my $id = length $mac == 6 ? join("\xff\xfe", unpack('a3 a3', $mac)) : substr($mac, -8);
    return pack('a8 a8', "\xfe\x80", $id ^ "\x02");
}

# Returns the waiting answers, each as the neighbour's address and its hardware address. A
# neighbour's own announcement is no answer: it does not show that our packets arrive.
sub read_answers_of {
    my ($prober) = @_;
    my $mac = $prober->{card}{address};
    my $size = length $mac;
    my @answers;
    for (1 .. $PACKETS_MAX) {
        my $from = recv($prober->{socket}, my $packet, $PACKET_BYTES, $MSG_DONTWAIT) // last;
        if ($prober->{protocol} == $ETH_P_ARP) {
            my ($its_mac, $address, $asker) = unpack("x8 a$size a4 a$size", $packet);
            push @answers, [$address, $its_mac] if $asker eq $mac;
        } elsif (unpack('x44 C', $packet) & $SOLICITED) {
            my $its_mac = unpack('x11 C/a', $from);
            push @answers, [substr($packet, 48, 16), length $its_mac == $size ? $its_mac : undef];
        }
    }
    return @answers;
}

1;
