# Prints each address announcement that reaches eth0: gratuitous ARP and unsolicited neighbour
# advertisements. Prints "listening" first.
use strict;
use warnings;

my ($AF_PACKET, $SOCK_DGRAM, $ETH_P_ALL, $ETH_P_ARP) = (17, 2, 0x0003, 0x0806);
my ($ETH_P_IPV6, $ICMPV6, $ADVERTISEMENT, $SOLICITED, $OVERRIDE) = (0x86dd, 58, 136, 0x40, 0x20);

$| = 1;
socket(my $socket, $AF_PACKET, $SOCK_DGRAM, unpack('S', pack('n', $ETH_P_ALL))) or die "$!\n";
print "listening\n";
while (my $from = recv($socket, my $packet, 2048, 0)) {
    my $protocol = unpack('x2 n', $from);
    if ($protocol == $ETH_P_ARP) {
        my ($operation, $mac, $sender, $target) = unpack('x6 n H12 a4 x6 a4', $packet);
        next if $sender ne $target;
        my $address = join('.', unpack('C4', $sender));
        print $operation == 1 ? 'request' : 'reply', ": $address is at $mac\n";
    } elsif ($protocol == $ETH_P_IPV6 && unpack('x6 C', $packet) == $ICMPV6) {
        next if length $packet < 72 || unpack('x40 C', $packet) != $ADVERTISEMENT;
        my ($flags, $address, $mac) = unpack('x44 C x3 H32 x2 H12', $packet);
        next if $flags & $SOLICITED;
        my $name = $flags & $OVERRIDE ? 'advertisement' : 'advertisement that changes nothing';
        print "$name: $address is at $mac\n";
    }
}
