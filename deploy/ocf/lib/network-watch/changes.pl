# Follows the kernel's notifications about interfaces, addresses and routes, and says when the
# networks must be scanned again. Licence: Apache-2.0.
use strict;
use warnings;

# Linux: netlink(7), rtnetlink(7).
my ($AF_NETLINK, $SOCK_RAW, $MSG_DONTWAIT) = (16, 3, 0x40);
my $GROUPS = 0x1 | 0x10 | 0x40 | 0x100 | 0x400; # links, and both families' addresses and routes
my ($RTM_NEWADDR, $RTM_DELADDR, $RTM_NEWROUTE, $RTM_DELROUTE) = (20, 21, 24, 25);
my ($IFA_ADDRESS, $IFA_LOCAL, $TABLE_LOCAL) = (1, 2, 255);

my ($MESSAGE_BYTES, $MESSAGES_MAX) = (65_536, 1_000);
# The pause after a scan is a multiple of its duration, so that constant changes cost little. Routes
# change most often, and are the least urgent.
my ($PAUSE_MS_MIN, $PAUSE_MS_MAX, $LINK_PAUSE_FACTOR, $ROUTE_PAUSE_FACTOR) = (50, 10_000, 5, 100);

my ($socket, $due_ms);
my $floating = {};
my ($scanned_ms, $duration_ms) = (0, 0);

# Returns the socket on which the notifications arrive.
sub open_changes {
    socket($socket, $AF_NETLINK, $SOCK_RAW, 0)
        && bind($socket, pack('S x2 L L', $AF_NETLINK, 0, $GROUPS))
        or die "the interfaces cannot be watched: $!\n";
    return $socket;
}

# Reads the waiting notifications. The floating addresses themselves change no network.
sub read_changes {
    for (1 .. $MESSAGES_MAX) {
        my $message;
        if (!defined recv($socket, $message, $MESSAGE_BYTES, $MSG_DONTWAIT)) {
            return if $! == POSIX::EAGAIN();
            die "the interfaces cannot be watched: $!\n" if $! != POSIX::ENOBUFS();
            last;
        }
        my ($type, $table) = unpack('x4 S x14 C', $message);
        if ($type == $RTM_NEWROUTE || $type == $RTM_DELROUTE) {
            plan_scan($ROUTE_PAUSE_FACTOR) if $table != $TABLE_LOCAL;
            next;
        }
        forget_held_addresses();
        if ($type == $RTM_NEWADDR || $type == $RTM_DELADDR) {
            my $attribute = read_attributes(substr($message, 24));
            next if $floating->{ $attribute->{$IFA_LOCAL} // $attribute->{$IFA_ADDRESS} // '' };
        }
        plan_scan($LINK_PAUSE_FACTOR);
    }
    # Notifications were lost, or more are waiting.
    forget_held_addresses();
    plan_scan($LINK_PAUSE_FACTOR);
}

sub plan_scan {
    my ($factor) = @_;
    my $pause_ms = $PAUSE_MS_MIN + $factor * $duration_ms;
    my $at_ms = $scanned_ms + ($pause_ms < $PAUSE_MS_MAX ? $pause_ms : $PAUSE_MS_MAX);
    $due_ms = $at_ms if !defined $due_ms || $at_ms < $due_ms;
}

# Scans at once for a new request, which has this set of floating addresses.
sub request_scan {
    ($floating) = @_;
    $due_ms = now_ms();
}

sub scan_due_ms {
    return $due_ms;
}

# Calls $scan if a scan is due, and then returns true. $scan returns the time at which it must run
# again even without a change, or undef.
sub scan_if_due {
    my ($scan) = @_;
    return 0 if !defined $due_ms || now_ms() < $due_ms;
    my $before_ms = cpu_ms();
    $due_ms = $scan->();
    ($scanned_ms, $duration_ms) = (now_ms(), cpu_ms() - $before_ms);
    return 1;
}

sub cpu_ms {
    return POSIX::clock() / 1000;
}

1;
