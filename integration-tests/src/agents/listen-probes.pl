# Prints each ARP request and neighbour solicitation that arrives on the interface with the given
# index: its hardware type or "solicitation", sender, target and whether it is unicast. Prints
# "listening" first.
use strict;
use warnings;
use Socket qw(AF_INET AF_INET6 inet_ntop);

my ($AF_PACKET, $SOCK_RAW, $ETH_P_ALL, $ETH_P_ARP, $ETH_P_IPV6) = (17, 3, 0x0003, 0x0806, 0x86dd);
my ($OUTGOING, $ICMPV6, $SOLICITATION) = (4, 58, 135);

$| = 1;
socket(my $socket, $AF_PACKET, $SOCK_RAW, 0) or die "$!\n";
bind($socket, pack('S n l x12', $AF_PACKET, $ETH_P_ALL, $ARGV[0])) or die "$!\n";
print "listening\n";
while (my $from = recv($socket, my $frame, 2048, 0)) {
    next if unpack('x10 C', $from) == $OUTGOING;
    my ($first, $protocol, $packet) = unpack('C x11 n a*', $frame);
    my $reach = $first & 1 ? 'all' : 'unicast';
    if ($protocol == $ETH_P_ARP) {
        my ($type, $operation, @addresses) = unpack('n x4 n x6 a4 x6 a4', $packet);
        next if $operation != 1;
        print join(' ', "arp$type", map({ inet_ntop(AF_INET, $_) } @addresses), $reach), "\n";
    } elsif ($protocol == $ETH_P_IPV6 && length $packet >= 64) {
        my ($next, $sender, $type, $target) = unpack('x6 C x a16 x16 C x7 a16', $packet);
        next if $next != $ICMPV6 || $type != $SOLICITATION;
        my @addresses = map { inet_ntop(AF_INET6, $_) } $sender, $target;
        print "solicitation @addresses $reach\n";
    }
}
