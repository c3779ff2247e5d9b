# Reads and changes the interfaces ("cards"), addresses and routes of this network namespace.
# Licence: Apache-2.0.
#
# Linux: netlink(7), rtnetlink(7), netdevice(7). Needs only Debian's Essential package perl-base,
# and loads no modules, because load time delays a failover. Addresses are packed (4 or 16 bytes).
# On a kernel error, functions return undef with the reason in $!.
use strict;

our ($AF_INET, $AF_INET6) = (2, 10);
our %ADDRESS_FLAG = (
    secondary => 0x01, nodad => 0x02, optimistic => 0x04, dadfailed => 0x08, tentative => 0x40,
    noprefixroute => 0x200,
);

my ($AF_NETLINK, $SOCK_RAW) = (16, 3);
my ($NLM_F_REQUEST, $NLM_F_ACK, $NLM_F_DUMP_INTR) = (0x1, 0x4, 0x10);
my ($NLM_F_DUMP, $NLM_F_CREATE, $NLM_F_EXCL) = (0x300, 0x400, 0x200);
my ($NLMSG_ERROR, $NLMSG_DONE) = (2, 3);
my ($RTM_NEWLINK, $RTM_GETLINK) = (16, 18);
my ($RTM_NEWADDR, $RTM_DELADDR, $RTM_GETADDR, $RTM_GETROUTE) = (20, 21, 22, 26);
my ($RTM_NEWADDRLABEL, $RTM_DELADDRLABEL) = (72, 73);
my ($IFLA_ADDRESS, $IFLA_BROADCAST, $IFLA_IFNAME, $IFLA_ALT_IFNAME) = (1, 2, 3, 53);
my ($IFLA_LINK, $IFLA_MASTER, $IFLA_LINKINFO, $IFLA_LINK_NETNSID) = (5, 10, 18, 37);
my $IFLA_INFO_KIND = 1;
my $IFNAMSIZ = 16;
my ($IFA_ADDRESS, $IFA_LOCAL, $IFA_LABEL, $IFA_BROADCAST, $IFA_CACHEINFO, $IFA_FLAGS)
    = (1, 2, 3, 4, 6, 8);
my ($IFAL_ADDRESS, $IFAL_LABEL) = (1, 2);
my ($RTA_DST, $RTA_OIF, $RTA_GATEWAY, $RTA_PREFSRC, $RTA_MULTIPATH) = (1, 4, 5, 7, 9);
my ($IFF_UP, $IFF_LOOPBACK, $IFF_NOARP, $IFF_LOWER_UP) = (0x1, 0x8, 0x80, 0x10000);
my $FOREVER = 0xffff_ffff;
my $EAGAIN = 11;
my $DUMPS_MAX = 20;
my $ANSWER_BYTES = 65_536;

my ($netlink, $sequence) = (undef, 0);

# Looks up an interface by name or index: read_card(name => 'eth0'), read_card(index => 2). The
# name may be an alternative one; the result has the primary name.
sub read_card {
    my ($by, $card) = @_;
    my $index = $by eq 'index' ? $card : 0;
    my $body = pack('C x3 l L L', 0, $index, 0, 0);
    my $kind = length $card < $IFNAMSIZ ? $IFLA_IFNAME : $IFLA_ALT_IFNAME;
    $body .= attribute($kind, "$card\0") if $by eq 'name';
    my ($answer) = @{ request($RTM_GETLINK, 0, $body) // return undef };
    return parse_card($answer);
}

# Returns the ports of a bridge.
sub read_ports {
    my ($bridge) = @_;
    my $body = pack('x16') . attribute($IFLA_MASTER, pack('L', $bridge->{index}));
    my $answers = request($RTM_GETLINK, $NLM_F_DUMP, $body) // return undef;
    return [map { parse_card($_) } @$answers];
}

# `kind` is '' for a physical card. `parent` is the index of the interface that this one is built
# on, or 0 if this namespace has none.
sub parse_card {
    my ($answer) = @_;
    my ($type, $number, $flags) = unpack('x2 S l L', $answer);
    my $attribute = read_attributes(substr($answer, 16));
    my $details = read_attributes($attribute->{$IFLA_LINKINFO} // '');
    my $parent = defined $attribute->{$IFLA_LINK_NETNSID} ? undef : $attribute->{$IFLA_LINK};
    return {
        kind => unpack('Z*', $details->{$IFLA_INFO_KIND} // "\0"),
        parent => defined $parent ? unpack('L', $parent) : 0,
        name => unpack('Z*', $attribute->{$IFLA_IFNAME}),
        type => $type,
        index => $number,
        address => $attribute->{$IFLA_ADDRESS} // '',
        broadcast => $attribute->{$IFLA_BROADCAST} // '',
        up => $flags & $IFF_UP,
        carrier => $flags & $IFF_LOWER_UP,
        loopback => $flags & $IFF_LOOPBACK,
        alone => $flags & ($IFF_LOOPBACK | $IFF_NOARP),
    };
}

sub switch_card_on {
    my ($card) = @_;
    return request($RTM_NEWLINK, 0, pack('C x3 l L L', 0, $card->{index}, $IFF_UP, $IFF_UP));
}

# Returns this machine's addresses in the same address family as $like.
sub read_addresses {
    my ($like) = @_;
    my $answers = request($RTM_GETADDR, $NLM_F_DUMP, pack('C x7', family($like))) // return undef;
    my @found;
    for my $answer (@$answers) {
        my ($family, $bits, $flags, $index) = unpack('C C C x L', $answer);
        next if $family != family($like);
        my $attribute = read_attributes(substr($answer, 8));
        $flags = unpack('L', $attribute->{$IFA_FLAGS}) if defined $attribute->{$IFA_FLAGS};
        push @found, {
            address => $attribute->{$IFA_LOCAL} // $attribute->{$IFA_ADDRESS} // '',
            bits => $bits,
            index => $index,
            flags => $flags,
            broadcast => $attribute->{$IFA_BROADCAST},
        };
    }
    return \@found;
}

# Adds an address. $new has address, bits and index, and optionally flags, broadcast, label and
# preferred_seconds.
sub add_address {
    my ($new) = @_;
    my $body = address_message($new) . attribute($IFA_FLAGS, pack('L', $new->{flags} // 0));
    $body .= attribute($IFA_BROADCAST, $new->{broadcast}) if defined $new->{broadcast};
    $body .= attribute($IFA_LABEL, "$new->{label}\0") if defined $new->{label};
    $body .= attribute($IFA_CACHEINFO, pack('L4', $new->{preferred_seconds}, $FOREVER, 0, 0))
        if defined $new->{preferred_seconds};
    return request($RTM_NEWADDR, $NLM_F_CREATE | $NLM_F_EXCL, $body);
}

sub delete_address {
    my ($old) = @_;
    return request($RTM_DELADDR, 0, address_message($old));
}

sub address_message {
    my ($of) = @_;
    my ($address, $bits, $index) = @{$of}{qw(address bits index)};
    # Give loopback addresses host scope, like the kernel's own 127.0.0.1.
    my $scope = $address =~ /^\x7f...\z/s ? 254 : 0;
    my $head = pack('C C C C L', family($address), $bits, 0, $scope, $index);
    return $head . attribute($IFA_LOCAL, $address) . attribute($IFA_ADDRESS, $address);
}

# Adds or removes an IPv6 address label. The kernel prefers a source address with the same label as
# the destination (RFC 6724).
sub set_address_label {
    my ($address, $label, $is_added) = @_;
    my $body = pack('C x C x L L', $AF_INET6, 8 * length $address, 0, 0);
    $body .= attribute($IFAL_ADDRESS, $address) . attribute($IFAL_LABEL, pack('L', $label));
    return request($RTM_NEWADDRLABEL, $NLM_F_CREATE | $NLM_F_EXCL, $body) if $is_added;
    return request($RTM_DELADDRLABEL, 0, $body);
}

# Returns the routes in the same address family as $like. With $is_wanted, only those it accepts.
sub read_routes {
    my ($like, $is_wanted) = @_;
    my $answers = request($RTM_GETROUTE, $NLM_F_DUMP, pack('C x11', family($like))) // return undef;
    my @found;
    for my $answer (@$answers) {
        my ($family, $bits, $table, $protocol, $scope, $type, $flags)
            = unpack('C C x2 C C C C L', $answer);
        next if $family != family($like);
        my $attribute = read_attributes(substr($answer, 12));
        my $route = {
            network => $attribute->{$RTA_DST} // "\0" x length $like,
            bits => $bits,
            table => $table,
            protocol => $protocol,
            scope => $scope,
            type => $type,
            flags => $flags,
            index => defined $attribute->{$RTA_OIF} ? unpack('L', $attribute->{$RTA_OIF}) : 0,
            gateway => $attribute->{$RTA_GATEWAY},
            multipath => $attribute->{$RTA_MULTIPATH},
            source => $attribute->{$RTA_PREFSRC},
        };
        push @found, $route if !$is_wanted || $is_wanted->($route);
    }
    return \@found;
}

# Returns the next hops of a route that have a gateway, each with gateway, index and flags.
sub hops_of {
    my ($route) = @_;
    my @hops = ($route);
    my $text = $route->{multipath} // '';
    while (length $text >= 8) {
        my ($size, $flags, $index) = unpack('S C x l', $text);
        last if $size < 8 || $size > length $text;
        my $gateway = read_attributes(substr($text, 8, $size - 8))->{$RTA_GATEWAY};
        push @hops, { gateway => $gateway, index => $index, flags => $flags };
        $text = substr($text, $size);
    }
    return grep { defined $_->{gateway} } @hops;
}

sub family {
    my ($address) = @_;
    return length $address == 4 ? $AF_INET : $AF_INET6;
}

sub is_in_network {
    my ($address, $network, $bits) = @_;
    return unpack("B$bits", $address) eq unpack("B$bits", $network);
}

# Returns the packed address, or undef if $text is invalid. Rejects leading zeros, which some
# programs read as octal.
sub parse_address {
    my ($text) = @_;
    if (index($text, ':') < 0) {
        my @bytes = $text =~ /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})\z/;
        return undef if @bytes != 4 || grep { $_ > 255 || /^0./ } @bytes;
        return pack('C4', @bytes);
    }
    my @halves = split(/::/, $text, -1);
    my ($first, $last) = map { [split(/:/, $_, -1)] } @halves, '';
    my $zeros = 8 - @$first - (@halves == 2 ? @$last : 0);
    return undef if @halves > 2 || (@halves == 2 ? $zeros < 1 : $zeros != 0);
    my @groups = (@$first, (0) x $zeros, @halves == 2 ? @$last : ());
    return undef if grep { !/^[0-9a-f]{1,4}\z/i } @groups;
    return pack('n8', map { hex } @groups);
}

# Sends a netlink request. Returns the reply bodies once the kernel has acknowledged it.
sub request {
    my ($type, $flags, $body) = @_;
    if (!$netlink) {
        socket($netlink, $AF_NETLINK, $SOCK_RAW, 0) or return undef;
    }
    for (1 .. $DUMPS_MAX) {
        $sequence += 1;
        my $all = $NLM_F_REQUEST | $NLM_F_ACK | $flags;
        my $header = pack('L S S L L', 16 + length $body, $type, $all, $sequence, 0);
        defined send($netlink, $header . $body, 0) or return undef;
        my ($answers, $changed) = read_answers();
        return $answers if !$answers || !$changed;
    }
    $! = $EAGAIN;
    return undef;
}

# Returns the replies, and a flag that is set if the list changed during the dump and may be
# incomplete.
sub read_answers {
    my (@answers, $changed);
    while (1) {
        defined recv($netlink, my $text, $ANSWER_BYTES, 0) or return undef;
        while (length $text >= 16) {
            my ($length, $type, $flags, $number) = unpack('L S S L', $text);
            my $body = substr($text, 16, $length - 16);
            my $padded = $length + -$length % 4;
            $text = $padded < length $text ? substr($text, $padded) : '';
            next if $number != $sequence;
            $changed ||= $flags & $NLM_F_DUMP_INTR;
            if ($type == $NLMSG_ERROR || $type == $NLMSG_DONE) {
                my $error = length $body >= 4 ? -unpack('l', $body) : 0;
                return (\@answers, $changed) if $error == 0;
                $! = $error;
                return undef;
            }
            push @answers, $body;
        }
    }
}

sub attribute {
    my ($number, $value) = @_;
    return pack('S S', 4 + length $value, $number) . $value . "\0" x (-length($value) % 4);
}

sub read_attributes {
    my ($text) = @_;
    my %attribute;
    while (length $text >= 4) {
        my ($size, $number) = unpack('S S', $text);
        last if $size < 4 || $size > length $text;
        $attribute{$number} = substr($text, 4, $size - 4);
        my $padded = $size + -$size % 4;
        $text = $padded < length $text ? substr($text, $padded) : '';
    }
    return \%attribute;
}

1;
