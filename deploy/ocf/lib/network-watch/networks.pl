# Finds the network of each floating address, by the rules of IPaddr2, and remembers it for the time
# in which a network manager has flushed its interface. Licence: Apache-2.0.
#
# A network has `network`, `bits` and `nic`, which identify it, and:
#   name, card   its interface; `card` is undef if that is gone
#   link         'up', 'no-carrier' or 'absent'
#   is_flushed   true if the link is not up, and its route is gone from a card that is switched on
#   own          this node's address in it, or the last one
#   sender       the source address for probes, if there is one
#   routers, peers, has_router
use strict;
use warnings;

our %ADDRESS_FLAG;

# Linux: rtnetlink(7).
my ($RTPROT_KERNEL, $RTNH_F_ONLINK) = (2, 4);
my $UNUSABLE = $ADDRESS_FLAG{tentative} | $ADDRESS_FLAG{dadfailed};
my $LINK_LOCAL = pack('a16', "\xfe\x80");

my $NEIGHBOURS_MAX = 64;
# `nic` and a prefix length need no route, so the administrator may have removed it on purpose.
# Their network is absent only for the time that a network manager may take to restore it.
my $RESTORE_MS = 60_000;

# The networks of the previous scan, by key.
my %known;

sub remember_network {
    my ($network) = @_;
    $known{ key_of($network) } = { %$network, was_routed => defined $network->{own} };
}

# Returns the networks of the request, in a stable order.
sub find_networks {
    my ($request, $now_ms) = @_;
    my (%machines, %cards, %found);
    for my $wanted (@{ $request->{addresses} }) {
        my $address = $wanted->{address};
        my $machine = $machines{ length $address } //= read_machine($address, $request, \%cards);
        my $place = locate($wanted, $machine) // next;
        my $key = key_of($place);
        $found{$key} = describe($place, $machine, $request, $now_ms) if !exists $found{$key};
    }
    %known = map { $found{$_} ? ($_ => $found{$_}) : () } keys %found;
    return @known{ sort keys %known };
}

# Returns the time at which the wait for a network ends, or undef.
sub forget_due_ms {
    my ($first) = sort { $a <=> $b } map { $_->{forget_ms} // () } values %known;
    return $first;
}

sub key_of {
    my ($network) = @_;
    return join('/', unpack('H*', $network->{network}), @{$network}{qw(bits nic)});
}

# Reads the addresses and routes of one address family.
sub read_machine {
    my ($like, $request, $cards) = @_;
    my $addresses = read_addresses($like) // die "the addresses cannot be read: $!\n";
    my (@own, %prefixes, %hops);
    for my $each (@$addresses) {
        my $is_floating = $request->{floating}{ $each->{address} };
        push @own, $each if !$is_floating;
        my $prefix = prefix_of($each->{address}, $each);
        $prefixes{$prefix} = $is_floating ? $prefixes{$prefix} // 'floating' : 'own';
    }
    my $routes = read_routes($like, sub {
        my ($route) = @_;
        $hops{"$_->{index} $_->{flags} $_->{gateway}"} //= $_ for hops_of($route);
        return is_candidate($route, $like);
    }) // die "the routes cannot be read: $!\n";
    for my $route (grep { $_->{protocol} == $RTPROT_KERNEL } @$routes) {
        $route->{origin} = $prefixes{ prefix_of($route->{network}, $route) } // 'advertisement';
    }
    return {
        own => \@own,
        routes => [grep { !is_only_floating($_) } @$routes],
        hops => [values %hops],
        cards => $cards,
    };
}

sub prefix_of {
    my ($address, $place) = @_;
    return "$place->{index} " . unpack("B$place->{bits}", $address);
}

# True for a route that the kernel has added for a floating address, which the other nodes lack. If
# a router has advertised the same prefix, the two share one route, so only its history tells.
sub is_only_floating {
    my ($route) = @_;
    return 0 if ($route->{origin} // '') ne 'floating';
    return 1 if !grep {
        $_->{is_advertised} && $_->{network} eq $route->{network} && $_->{bits} == $route->{bits}
    } values %known;
    $route->{origin} = 'advertisement';
    return 0;
}

# Returns the network of an address with its card and route, or undef if it has none.
sub locate {
    my ($wanted, $machine) = @_;
    my ($address, $bits, $nic) = @{$wanted}{qw(address bits nic)};
    my $card = $nic eq '' ? undef : find_card($machine, name => $nic);
    my $route = $nic ne '' && !$card ? undef
        : best_route($machine->{routes}, $address, $bits, $card ? $card->{index} : 0);
    my $needs_no_route = $nic ne '' && $bits ne '' && $bits > 0 && $bits < 8 * length $address;
    my %place = (nic => $nic, needs_no_route => $needs_no_route);
    if ($route) {
        $card //= find_card($machine, index => $route->{index});
        return { %place, %{$route}{qw(network bits)}, card => $card, route => $route } if $card;
    }
    my ($last) = sort { $b->{bits} <=> $a->{bits} } grep {
        $_->{nic} eq $nic && contains($_, $address) && ($bits eq '' || $_->{bits} <= $bits)
    } values %known;
    if ($last) {
        $card = find_card($machine, name => $last->{name}) if $nic eq '';
        return { %place, %{$last}{qw(network bits)}, card => $card }
            if $last->{was_routed} || $needs_no_route && $last->{bits} == $bits;
    }
    return undef if !$needs_no_route || !$card || !$card->{up};
    my $network = pack('B*', unpack("B$bits", $address) . '0' x (8 * length($address) - $bits));
    return { %place, network => $network, bits => $bits, card => $card };
}

# Returns undef if there is no such interface.
sub find_card {
    my ($machine, $by, $value) = @_;
    my $cards = $machine->{cards};
    return $cards->{"$by $value"} if exists $cards->{"$by $value"};
    my $card = read_card($by, $value);
    die "interface $value cannot be read: $!\n" if !$card && $! != POSIX::ENODEV();
    return $cards->{"$by $value"} = $card;
}

sub contains {
    my ($network, $address) = @_;
    return length $address == length $network->{network}
        && is_in_network($address, $network->{network}, $network->{bits});
}

# Completes a network. Returns undef if its interface has no neighbours.
sub describe {
    my ($place, $machine, $request, $now_ms) = @_;
    my ($card, $route) = @{$place}{qw(card route)};
    return undef if $card && !has_neighbours($card);
    my $last = $known{ key_of($place) } // {};
    my %network = (%$place, name => $card ? $card->{name} : $last->{name});
    $network{was_routed} = $route || $last->{was_routed} ? 1 : 0;
    $network{is_advertised} = $route && ($route->{origin} // '') eq 'advertisement';
    $network{link} = link_of($card);
    if ($network{link} eq 'up' && !$route && $network{was_routed}) {
        my $forget_ms = $last->{forget_ms} // $now_ms + $RESTORE_MS;
        if ($place->{needs_no_route} && $now_ms >= $forget_ms) {
            $network{was_routed} = 0;
        } else {
            $network{link} = 'absent';
            $network{forget_ms} = $forget_ms if $place->{needs_no_route};
        }
    }
    $network{is_flushed} = $network{link} ne 'up' && $card && $card->{up} && !$route;
    $network{was_down} = defined $last->{link} && $last->{link} ne 'up';
    add_addresses(\%network, $machine, $last->{own});
    add_neighbours(\%network, $machine, $request);
    if ($network{link} ne 'up') {
        $network{own} //= $last->{own};
        $network{has_router} ||= $last->{has_router};
    }
    return \%network;
}

sub link_of {
    my ($card) = @_;
    return 'absent' if !$card || !$card->{up};
    return has_link($card) ? 'up' : 'no-carrier';
}

# Keeps the previous own address, and otherwise prefers one that is neither secondary nor temporary.
sub add_addresses {
    my ($network, $machine, $previous) = @_;
    my $card = $network->{card} // return;
    my @on_card = grep { $_->{index} == $card->{index} } @{ $machine->{own} };
    my @inside = grep { contains($network, $_->{address}) } @on_card;
    my @ranked = grep { !($_->{flags} & $ADDRESS_FLAG{dadfailed}) } (
        grep({ $_->{address} eq ($previous // '') } @inside),
        grep({ !($_->{flags} & $ADDRESS_FLAG{secondary}) } @inside),
        @inside,
    );
    $network->{own} = $ranked[0]{address} if @ranked;
    my @link_local = grep { is_link_scoped($_->{address}) } @on_card;
    ($network->{sender})
        = map { $_->{address} } grep { !($_->{flags} & $UNUSABLE) } @ranked, @link_local;
}

# An address of this node cannot answer it, and a floating one may become one.
sub add_neighbours {
    my ($network, $machine, $request) = @_;
    my %is_own = map { $_->{address} => 1 }
        grep { !is_link_scoped($_->{address}) || is_on_card($network, $_) } @{ $machine->{own} };
    my @hops = grep { is_router_of($network, $_) } @{ $machine->{hops} };
    my %neighbours = (
        routers => [map { $_->{gateway} } @hops],
        peers => [grep { contains($network, $_) } @{ $request->{peers} }],
    );
    for my $kind (keys %neighbours) {
        my %seen;
        my @others = grep { !$is_own{$_} && !$request->{floating}{$_} && !$seen{$_}++ }
            sort @{ $neighbours{$kind} };
        splice(@others, $NEIGHBOURS_MAX) if @others > $NEIGHBOURS_MAX;
        $network->{$kind} = \@others;
    }
    $network->{has_router} = @{ $network->{routers} } > 0;
}

# Without a route to the network, an ordinary gateway in it depends on a floating address.
sub is_router_of {
    my ($network, $hop) = @_;
    return is_on_card($network, $hop) if is_link_scoped($hop->{gateway});
    return contains($network, $hop->{gateway})
        && ($network->{route} || $hop->{flags} & $RTNH_F_ONLINK);
}

sub is_on_card {
    my ($network, $item) = @_;
    return $network->{card} && $network->{card}{index} == $item->{index};
}

sub is_link_scoped {
    my ($address) = @_;
    return length $address == 16 && is_in_network($address, $LINK_LOCAL, 10);
}

1;
