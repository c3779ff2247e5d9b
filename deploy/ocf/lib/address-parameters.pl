# Defines and parses the parameters of IPaddr2. Licence: Apache-2.0.
#
# Needs lib/agent.pl and lib/network.pl. The functions used by `monitor` and `stop` do not validate,
# because those actions must find any address that may have been started.
use strict;

our $OCF_ERR_CONFIGURED;

my $NAME_LENGTH_MAX = 127; # of an alternative name
my $SECONDS_MAX = 0xffff_ffff;
my %ARP_SENDERS = map { $_ => 1 } '', qw(send_arp iputils_arping libnet_arping ipoibarping);

# Returns the parameter descriptions for the metadata.
sub parameters {
    my @common = (
        ['ip', 'string', undef, 'IPv4 or IPv6 address'],
        ['nic', 'string', '', 'network card',
            'Its name, without a label. Default: the card whose network has the address. '
            . 'That network must be there at each start, so the card needs an address of its own.'],
        ['cidr_netmask', 'string', '', 'prefix length',
            'Such as 24. Default: that of the network that has the address.'],
        ['netmask', 'string', '', 'old name of cidr_netmask'],
        ['broadcast', 'string', '', 'broadcast address',
            'IPv4: an address, or + or - for host bits of ones or zeros. Default: that of the '
            . "card's own address in that network."],
        ['iflabel', 'string', '', 'label',
            'IPv4: added to the name of the card and a colon. Both together have at most 15 '
            . 'characters.'],
        ['check_link_status', 'boolean', 'false', 'fail without a link',
            'A start fails if the card has no carrier, and a monitor if it has none for '
            . 'link_grace_period. Quorate moves the address without this, and only if another '
            . 'node has a link.'],
        ['link_grace_period', 'integer', 10, 'seconds that the link may be down',
            'With check_link_status: how long a monitor waits for the carrier, but at most until '
            . 'its timeout. Choose at least the pause-tolerance of the cluster.'],
        ['noprefixroute', 'boolean', 'false', 'no route for the network of the address'],
        ['preferred_lft', 'string', 'forever', 'how long it is chosen for new connections',
            'IPv6: seconds, or forever. 0: such connections use another address of the card.'],
        ['nodad', 'boolean', 'false', 'no search for duplicates',
            'IPv6: without it the kernel looks for duplicates while the address is in use already. '
            . 'When another machine has it, the next monitor fails.'],
        ['run_arping', 'boolean', 'false', 'look for duplicates first',
            'IPv4: a start fails when another machine answers for the address within a second.'],
        ['arp_interval', 'integer', 200, 'milliseconds between announcements'],
        ['arp_count', 'integer', 5, 'number of announcements after a start',
            'Gratuitous ARP for IPv4, unsolicited neighbour advertisements for IPv6.'],
        ['arp_count_refresh', 'integer', 0, 'number of announcements with each monitor',
            'IPv4: refreshes the ARP caches of the neighbours.'],
        ['arp_bg', 'boolean', 'true', 'announce in the background',
            'The first announcement is sent before a start ends; false: all of them.'],
        ['flush_routes', 'boolean', 'false', 'forget cached routes after a stop'],
        ['network_namespace', 'string', '', 'network namespace',
            'The namespace that contains the card, as ip netns shows it.'],
        ['unique_clone_address', 'boolean', 'false', 'one address for each instance of a clone',
            'IPv4: the number of the instance is added to the address. The clone must have '
            . 'globally-unique=true.'],
        ['lvs_support', 'boolean', 'false', 'the node also serves behind LVS, with IPv4',
            'A start takes the address from loopback, and a stop puts it back there.'],
        ['lvs_ipv6_addrlabel', 'boolean', 'false', 'the node also serves behind LVS, with IPv6',
            'The address gets a label of its own, so connections do not come from it.'],
        ['lvs_ipv6_addrlabel_value', 'integer', 99, 'value of the address label'],
    );
    my @unused = (
        ['arp_sender', 'string', 'This agent announces by itself, whatever the value.'],
        ['send_arp_opts', 'string', 'This agent calls no other program to announce.'],
        ['mac', 'string', 'Only for an address that several nodes share. It is refused.'],
        ['clusterip_hash', 'string', 'Only for an address that several nodes share. It is refused.'],
    );
    return [
        map({ parameter_of(@$_) } @common),
        map({ parameter_of($_->[0], $_->[1], '', 'not used', $_->[2]) } @unused),
    ];
}

sub parameter_of {
    my ($name, $type, $default, $short, $long) = @_;
    my %parameter = (name => $name, type => $type, short => $short, long => $long);
    return { %parameter, default => $default } if defined $default;
    return { %parameter, required => 1, unique => 1 };
}

# Returns the address as text. With unique_clone_address, adds the clone instance number.
sub ip {
    my ($text) = parameter('ip') =~ /^\s*(.*?)\s*\z/s;
    return $text if !is_true(parameter('unique_clone_address')) || index($text, ':') >= 0;
    my $instance = manager_says('clone') || 0;
    return $text =~ s/(\d+)\z/$1 + $instance/er;
}

# True if the cluster uses the address to reach the given node, or any node if none is given. In
# the variable's pairs NODE=ADDRESS, this node has the empty name.
sub is_of_node {
    my ($node) = @_;
    my $address = parse_address(ip()) // return 0;
    my @pairs = map { [split(/=/, $_, 2)] } split(' ', $ENV{QUORATE_NODE_ADDRESSES} // '');
    my @owners = map { $_->[0] } grep { (parse_address($_->[1]) // '') eq $address } @pairs;
    return scalar grep { $_ eq ($node // $_) } @owners;
}

# Returns the packed address, or undef if it is invalid. This node's own address is never the
# resource's, so it counts as stopped, and a stop leaves it alone.
sub wanted_address {
    return undef if is_of_node('');
    my $has_own = is_true(parameter('unique_clone_address'));
    my $address = parse_address(ip()) // return undef;
    return undef if $address =~ /^\0...\z/s || $has_own && length $address == 16;
    return $address;
}

# Returns the interface name and the label. `nic` may contain both, as in eth0:data.
sub wanted_card {
    my ($name, $label) = split(/:/, parameter('nic'), 2);
    return ($name // '', $label // parameter('iflabel'));
}

# Returns the prefix length, '' to derive it from the routes, or undef if it is invalid. Also
# accepts the old parameter name `netmask` and a dotted netmask.
sub wanted_bits {
    my $text = parameter('cidr_netmask');
    $text = parameter('netmask') if $text eq '';
    return $text if $text eq '' || $text =~ /^[1-9]\d{0,2}\z/;
    my $mask = parse_address($text) // return undef;
    my ($ones) = unpack('B*', $mask) =~ /^(1+)0*\z/ or return undef;
    return length $mask == 4 ? length $ones : undef;
}

# Returns a numeric parameter, or $otherwise if it is not a number.
sub number {
    my ($name, $otherwise) = @_;
    my $text = parameter($name);
    return $text =~ /^\d{1,9}\z/ ? 0 + $text : $otherwise;
}

# Validates and returns the parameters for `start`. Exits with a reason if one is invalid.
sub checked_parameters {
    refuse('parameter ip is missing') if ip() eq '';
    refuse(ip() . ' is the address of a node: give the service one of its own') if is_of_node();
    my $address = wanted_address() // refuse('not a usable address: ' . ip());
    my ($card, $label) = wanted_card();
    refuse("not a name of a network card: $card")
        if length $card > $NAME_LENGTH_MAX || $card =~ m{[\s/]};
    refuse('a link-local address needs parameter nic') if $card eq '' && is_link_local($address);
    refuse("not a label: $label") if $label =~ /\s/;
    my $bits = wanted_bits();
    refuse('not a prefix length: ' . (parameter('cidr_netmask') || parameter('netmask')))
        if !defined $bits || $bits ne '' && $bits > 8 * length $address;
    check_sharing();
    check_numbers();
    check_family($address);
    return {
        address => $address,
        card => $card,
        label => $label,
        bits => $bits,
        broadcast => parameter('broadcast'),
    };
}

sub refuse {
    my ($reason) = @_;
    finish($OCF_ERR_CONFIGURED, $reason);
}

sub check_sharing {
    my $instances = manager_says('clone_max') || 1;
    my $own_addresses = is_true(parameter('unique_clone_address'));
    refuse('unique_clone_address needs a clone with globally-unique=true')
        if $own_addresses && !is_true(manager_says('globally_unique'));
    refuse('several nodes cannot share one address: a clone needs unique_clone_address=true')
        if $instances > 1 && !$own_addresses;
    refuse('lvs_support cannot be used with a clone')
        if $instances > 1 && is_true(parameter('lvs_support'));
}

sub check_numbers {
    for my $name (qw(arp_interval arp_count)) {
        refuse("$name must be a number above 0: " . parameter($name)) if number($name, 0) == 0;
    }
    for my $name (qw(lvs_ipv6_addrlabel_value link_grace_period)) {
        refuse("$name must be a number: " . parameter($name)) if number($name, -1) < 0;
    }
    my $sender = parameter('arp_sender');
    refuse("not an arp_sender: $sender") if !$ARP_SENDERS{$sender};
}

# Validates the parameters that apply only to IPv4 or only to IPv6.
sub check_family {
    my ($address) = @_;
    my ($broadcast, $seconds) = (parameter('broadcast'), parameter('preferred_lft'));
    if (length $address == 4) {
        refuse("neither a broadcast address nor + or -: $broadcast")
            if $broadcast !~ /^[+-]?\z/ && length(parse_address($broadcast) // '') != 4;
        return;
    }
    refuse('lvs_support is for IPv4; lvs_ipv6_addrlabel is for IPv6')
        if is_true(parameter('lvs_support'));
    refuse('IPv6 has no broadcast address') if $broadcast ne '';
    refuse("neither forever nor a number of seconds: $seconds") if !defined preferred_seconds();
}

# Returns the preferred lifetime in seconds, during which the address can be a source address.
sub preferred_seconds {
    my $text = parameter('preferred_lft');
    return $SECONDS_MAX if $text =~ /^(?:forever|infinity)\z/;
    return $text =~ /^\d{1,10}\z/ && $text <= $SECONDS_MAX ? 0 + $text : undef;
}

sub is_link_local {
    my ($address) = @_;
    return length $address == 16 && is_in_network($address, "\xfe\x80", 10);
}

1;
