# Watches the networks of the floating addresses for the policy-engine, and ends when its standard
# input does. It reports what it observes, and decides nothing. Licence: Apache-2.0.
#
# Usage: perl main.pl PROBE_INTERVAL_MS SILENCE_MS HEARTBEAT_MS
#
# Input lines:
#   watch ID ADDRESS/BITS/NIC... PEER...   replaces the request; BITS and NIC may be empty
#   announce ADDRESS...
#   remember READINGS                      the last readings of a previous process
# Output lines:
#   readings ID READINGS                   after a request, and after each change
#   unknown ID REASON                      while probes cannot be sent
#   forbidden                              before it exits for lack of CAP_NET_RAW
#   (empty)                                a heartbeat
# Each reading is a tab and the words NETWORK NIC CARD OWN_ADDRESS LINK ROUTER PEERS. NIC and
# OWN_ADDRESS may be empty. libs/policy-engine/src/io/network-ports.ts says what they mean.
use strict;
use warnings;
use POSIX ();

my $folder = __FILE__ =~ s{[^/]*\z}{}r;
$folder = "./$folder" if $folder !~ m{^/};
require "${folder}../$_.pl" for qw(announce address-link address-place);
require "$folder$_.pl" for qw(announcements changes neighbours networks probes);

our ($PROBE_INTERVAL_MS, $SILENCE_MS, $HEARTBEAT_MS) = @ARGV;

my $TICK_MS = 1000 / POSIX::sysconf(POSIX::_SC_CLK_TCK());
my $INPUT_BYTES = 65_536;

my $request;
my ($input, $reported) = ('', '');
my @networks;

$0 = 'network-watch';
$| = 1;
if (!open_announcer()) {
    print "forbidden\n" if $! == POSIX::EPERM() || $! == POSIX::EACCES();
    die "no packet can be sent: $!\n";
}
my $changes = open_changes();
my $inputs = '';
vec($inputs, $_, 1) = 1 for fileno(STDIN), fileno($changes);

my ($heartbeat_due_ms, $due_ms) = (0, 0);
while (1) {
    my $wait_ms = $due_ms - now_ms();
    # The clock advances in ticks, so a sleep of exactly this time could end before it is due.
    my $timeout = $wait_ms > 0 ? ($wait_ms + $TICK_MS / 2) / 1000 : 0;
    if (select(my $ready = $inputs, undef, undef, $timeout) > 0) {
        read_input();
        read_changes();
    }
    $due_ms = work();
}

# Does all that is due, and returns the time of the next work.
sub work {
    my $is_scanned = $request && scan_if_due(\&scan);
    my $now_ms = now_ms();
    my ($probe_due_ms, $has_changed) = probe_neighbours($now_ms);
    report() if $is_scanned || $has_changed;
    if ($now_ms >= $heartbeat_due_ms) {
        print "\n";
        $heartbeat_due_ms = next_multiple($now_ms, $HEARTBEAT_MS);
    }
    my $next_ms = $heartbeat_due_ms;
    for ($probe_due_ms, scalar send_announcements($now_ms), $request ? scan_due_ms() : undef) {
        $next_ms = $_ if defined $_ && $_ < $next_ms;
    }
    return $next_ms;
}

sub scan {
    @networks = find_networks($request, now_ms());
    follow_networks(\@networks, now_ms());
    return forget_due_ms();
}

sub read_input {
    vec(my $waiting = '', fileno(STDIN), 1) = 1;
    return if select($waiting, undef, undef, 0) <= 0;
    sysread(STDIN, $input, $INPUT_BYTES, length $input) or exit 0;
    while ($input =~ s/\A(\w+)(.*)\n//) {
        my ($command, $rest) = ($1, $2);
        if ($command eq 'watch') {
            $request = parse_request(words_of($rest));
            request_scan($request->{floating});
        } elsif ($command eq 'announce') {
            queue_announcements(map { parse_address($_) // () } words_of($rest));
        } elsif ($command eq 'remember') {
            remember_network(parse_reading($_)) for grep { / \S/ } split(/\t/, $rest);
        }
    }
}

# Splits only at spaces, because other bytes may be part of an interface's name.
sub words_of {
    my ($text) = @_;
    return grep { $_ ne '' } split(/ /, $text);
}

sub parse_request {
    my ($id, @words) = @_;
    my (@addresses, @peers);
    for my $word (@words) {
        my ($text, $bits, $nic) = split(m{/}, $word, 3);
        my $address = parse_address($text) // next;
        push @peers, $address if !defined $bits;
        push @addresses, { address => $address, bits => $bits, nic => $nic } if defined $bits;
    }
    my %floating = map { $_->{address} => 1 } @addresses;
    return { id => $id, addresses => \@addresses, floating => \%floating, peers => \@peers };
}

sub parse_reading {
    my ($text) = @_;
    my ($cidr, $nic, $card, $own, undef, $router) = split(/ /, $text);
    my ($network, $bits) = split(m{/}, $cidr);
    return {
        network => parse_address($network),
        bits => $bits,
        nic => $nic,
        name => $card,
        own => scalar parse_address($own),
        has_router => $router ne 'none',
    };
}

# Prints the readings if they have changed, unless a neighbour has yet to answer or fall silent.
sub report {
    my $trouble = sending_trouble();
    my $line = "unknown $request->{id} " . ($trouble // '');
    if (!defined $trouble) {
        my @readings = map { scalar reading_of($_) } @networks;
        return if grep { !defined } @readings;
        $line = join("\t", "readings $request->{id}", @readings);
    }
    print "$line\n" if $line ne $reported;
    $reported = $line;
}

sub reading_of {
    my ($network) = @_;
    my $router = verdict_on($network, 'routers') // return undef;
    my $peers = verdict_on($network, 'peers') // return undef;
    my $cidr = address_text($network->{network}) . "/$network->{bits}";
    my $own = defined $network->{own} ? address_text($network->{own}) : '';
    my $link = $network->{link} . ($network->{is_flushed} ? ',flushed' : '');
    return join(' ', $cidr, @{$network}{qw(nic name)}, $own, $link, $router, $peers);
}

sub address_text {
    my ($address) = @_;
    return join('.', unpack('C4', $address)) if length $address == 4;
    require Socket;
    return Socket::inet_ntop(family($address), $address);
}

# A monotonic clock.
sub now_ms {
    return (POSIX::times())[0] * $TICK_MS;
}

# Periodic work is aligned, so that it shares its wake-ups.
sub next_multiple {
    my ($now_ms, $period_ms) = @_;
    return $now_ms - $now_ms % $period_ms + $period_ms;
}
