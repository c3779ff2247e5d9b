# Announces addresses on the interfaces that have them at the moment of sending. Licence:
# Apache-2.0.
use strict;
use warnings;

our %ADDRESS_FLAG;

# Linux: packet(7), socket(2).
my ($AF_PACKET, $SOCK_DGRAM, $SOCK_NONBLOCK) = (17, 2, 0x800);
my $UNUSABLE = $ADDRESS_FLAG{tentative} | $ADDRESS_FLAG{dadfailed};

# Hundreds of addresses at once would overflow the socket, and the neighbours' queues.
my ($BATCH, $BATCH_MS) = (50, 20);
my $QUEUE_MAX = 65_536;

my ($socket, @queue, %is_queued);
my $due_ms = 0;
# The interfaces that have each address, by its length. Valid until the kernel reports a change.
my %held;

# Returns false, with the reason in $!, if this process cannot send packets.
sub open_announcer {
    return socket($socket, $AF_PACKET, $SOCK_DGRAM | $SOCK_NONBLOCK, 0);
}

sub forget_held_addresses {
    %held = ();
}

sub queue_announcements {
    push @queue, grep { keys %is_queued < $QUEUE_MAX && !$is_queued{$_}++ } @_;
}

# Sends a batch if it is due. Returns the time of the next one, or undef. An announcement that
# cannot be sent is dropped, because the caller repeats them.
sub send_announcements {
    my ($now_ms) = @_;
    return undef if !@queue;
    return $due_ms if $now_ms < $due_ms;
    for my $address (splice(@queue, 0, $BATCH)) {
        delete $is_queued{$address};
        read_changes();
        my $holders = $held{ length $address } //= read_holders($address);
        for my $card (@{ $holders->{$address} // [] }) {
            my $announcement = length $address == 4
                ? prepare_arp($card, $address, $card->{address}, $socket)
                : eval { prepare_announcement($card, $address) };
            announce($announcement) if $announcement;
        }
    }
    $due_ms = $now_ms + $BATCH_MS;
    return @queue ? $due_ms : undef;
}

sub read_holders {
    my ($like) = @_;
    my $addresses = read_addresses($like) // die "the addresses cannot be read: $!\n";
    my (%cards, %holders);
    for my $each (grep { !($_->{flags} & $UNUSABLE) } @$addresses) {
        my $card = $cards{ $each->{index} } //= read_card(index => $each->{index}) // next;
        push @{ $holders{ $each->{address} } }, $card if $card->{carrier} && has_neighbours($card);
    }
    return \%holders;
}

1;
