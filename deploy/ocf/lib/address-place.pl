# Finds the interface that has IPaddr2's address, or that should get it. Licence: Apache-2.0.
#
# Needs lib/agent.pl, lib/network.pl and lib/address-parameters.pl. Exits with an error if a kernel
# query fails.
use strict;

our ($OCF_ERR_GENERIC, $OCF_ERR_ARGS);

# Linux: errno(3), rtnetlink(7).
my $ENODEV = 19;
my ($TABLE_MAIN, $TABLE_LOCAL, $UNICAST, $LOCAL) = (254, 255, 1, 2);
my $LABEL_LENGTH_MAX = 15;

# Returns the address's entry on each interface that has it. Without `nic`, all interfaces count
# except loopback, where a server behind a load balancer may also have the address. The same holds
# if `nic` is not found, because a renamed interface keeps its addresses.
sub find_held {
    my ($address) = @_;
    my ($name) = wanted_card();
    my $wanted = $name eq '' ? undef : read_card(name => $name);
    # On another interface, the same link-local address belongs to someone else.
    return if $name ne '' && !$wanted && $! == $ENODEV && is_link_local($address);
    my @held;
    for my $each (grep { $_->{address} eq $address } @{ addresses_like($address) }) {
        my $card = read_card(index => $each->{index});
        if (!$card) {
            next if $! == $ENODEV;
            failed('a network card cannot be read');
        }
        my $counts = $wanted ? $card->{index} == $wanted->{index}
            : !$card->{loopback} || leads_to($address, $card);
        push @held, { %$each, card => $card } if $counts;
    }
    return @held;
}

sub leads_to {
    my ($address, $card) = @_;
    my $route = find_route($address, '', 0);
    return $route && $route->{index} == $card->{index};
}

# True if the prefix length matches. Without a configured length any value matches, because the
# routes may have changed since the start.
sub fits {
    my ($held, $bits) = @_;
    return $bits eq '' || $held->{bits} == $bits;
}

sub addresses_like {
    my ($address) = @_;
    return read_addresses($address) // failed('the addresses of this machine cannot be read');
}

# Chooses the interface, prefix length and broadcast address for `start`. Values that are not
# configured come from the most specific local network that contains the address.
sub find_place {
    my ($wanted) = @_;
    my ($address, $bits) = @{$wanted}{qw(address bits)};
    my $card;
    if ($wanted->{card} ne '') {
        # Report a node-specific error, because another node may have the interface.
        $card = read_card(name => $wanted->{card})
            // finish($OCF_ERR_ARGS, "network card $wanted->{card}: $!");
    }
    my $route = find_route($address, $bits, $card ? $card->{index} : 0);
    finish($OCF_ERR_GENERIC, 'no network of this machine has ' . ip()
        . ': parameters nic and cidr_netmask can say where it belongs')
        if !$route && (!$card || $bits eq '');
    $card //= read_card(index => $route->{index}) // failed('a network card cannot be read');
    $bits = $route->{bits} if $bits eq '';
    my %place = (address => $address, bits => $bits, index => $card->{index}, card => $card);
    $place{broadcast} = find_broadcast($wanted->{broadcast}, \%place, $route)
        if length $address == 4;
    if ($wanted->{label} ne '') {
        my $label = "$card->{name}:$wanted->{label}";
        refuse("a label has at most $LABEL_LENGTH_MAX characters: $label")
            if length $label > $LABEL_LENGTH_MAX;
        $place{label} = $label if length $address == 4;
    }
    return \%place;
}

sub find_route {
    my ($address, $bits, $index) = @_;
    my $routes = read_routes($address) // failed('the routes of this machine cannot be read');
    return best_route($routes, $address, $bits, $index);
}

# Returns the route with the longest matching prefix. On a tie the last wins, as in Debian's agent.
sub best_route {
    my ($routes, $address, $bits, $index) = @_;
    my $best;
    for my $route (@$routes) {
        next if !is_candidate($route, $address) || $index && $route->{index} != $index;
        next if $bits ne '' && $route->{bits} > $bits;
        next if !is_in_network($address, $route->{network}, $route->{bits});
        $best = $route if !$best || $route->{bits} >= $best->{bits};
    }
    return $best;
}

# True for a route to a directly connected network. 127.0.0.0/8 is in the local routing table.
sub is_candidate {
    my ($route, $address) = @_;
    return 0 if $route->{gateway} || !$route->{index};
    return 0 if $route->{bits} == 0 || $route->{bits} == 8 * length $address;
    return $route->{table} == $TABLE_LOCAL && $route->{type} == $LOCAL if $address =~ /^\x7f/;
    return $route->{table} == $TABLE_MAIN && $route->{type} == $UNICAST;
}

# Returns the configured broadcast address, or else that of the machine's own address in the
# network.
sub find_broadcast {
    my ($wanted, $place, $route) = @_;
    my ($address, $bits) = @{$place}{qw(address bits)};
    if ($wanted =~ /^[+-]\z/) {
        return undef if $bits > 30;
        my $hosts = pack('N', 0xffff_ffff >> $bits);
        return $wanted eq '+' ? $address | $hosts : $address & ~$hosts;
    }
    return parse_address($wanted) if $wanted ne '';
    return undef if !$route || !defined $route->{source};
    my ($own) = grep { $_->{address} eq $route->{source} } @{ addresses_like($address) };
    return $own ? $own->{broadcast} : undef;
}

# Exits after a failed system call, with the reason from $!.
sub failed {
    my ($what) = @_;
    finish($OCF_ERR_GENERIC, "$what: $!");
}

1;
