# Observes and stops the server of the PVFS2 resource in the environment. Licence: Apache-2.0.
#
#   perl server.pl find              succeeds if the server has a process
#   perl server.pl listener          succeeds if that process listens on ip and port
#   perl server.pl await GRACE_MS    the same, but waits; the process may appear within GRACE_MS
#   perl server.pl stop [GUARD_PID]  also ends the process of guard.pl
#
# Prints the pid after a success, and the reason after a failure. Exits with 7 without a process.
use strict;

our ($OCF_SUCCESS, $OCF_ERR_GENERIC, $OCF_NOT_RUNNING);

BEGIN {
    my $folder = (__FILE__ =~ m{^/} ? '' : './') . __FILE__ =~ s{[^/]*\z}{}r;
    require "$folder$_" for qw(../agent.pl sockets.pl process-memory.pl processes.pl);
}

my ($POLL_MS, $SEARCH_MS) = (10, 50);
# A socket table that changes while it is read can lack a line, and a server may be exiting.
my $RECHECK_MS = 200;
my ($TERM_MS_MIN, $TERM_MS_MAX, $KILL_MS) = (200, 10_000, 2_000);
my $GUARD_MS = 500;

my ($ip, $port) = @ENV{qw(OCF_RESKEY_ip OCF_RESKEY_port)};
my ($task, $argument) = @ARGV;
my $began_ms = uptime_ms();
my $deadline_ms = $began_ms + left_ms();
my %TASKS = (
    find => \&find,
    listener => sub { await_listener(0, $began_ms + $RECHECK_MS) },
    await => sub { await_listener($began_ms + $argument, $deadline_ms) },
    stop => sub { stop($argument) },
);

# Catch `die`, which would exit with errno, and that could equal $OCF_NOT_RUNNING.
my ($code, $text) = eval { $TASKS{$task}->() };
print $text // $@;
exit($code // $OCF_ERR_GENERIC);

sub find {
    my ($process) = recorded_process();
    ($process) = server_processes() if !$process;
    return $process ? ($OCF_SUCCESS, $process->{pid}) : $OCF_NOT_RUNNING;
}

sub await_listener {
    my ($appear_by_ms, $listen_by_ms) = @_;
    my $addresses;
    my $is_listener = sub {
        my ($process) = @_;
        $addresses //= [addresses_of($ip, left_ms())];
        return grep { accepts($_, $port, @$addresses) } @{ listeners_of($process->{task}) // [] };
    };
    for (my $round = 1; ; $round++) {
        my @processes = recorded_process();
        my $pause_ms = @processes ? $POLL_MS : $SEARCH_MS;
        my ($listener) = grep { $is_listener->($_) } @processes;
        return ($OCF_SUCCESS, $listener->{pid}) if $listener;
        # The pid file may name a wrapper, but a server that is starting needs the processor.
        if (!@processes || $round % ($SEARCH_MS / $POLL_MS) == 0 || uptime_ms() >= $listen_by_ms) {
            @processes = server_processes();
            ($listener) = grep { $is_listener->($_) } @processes;
            return ($OCF_SUCCESS, $listener->{pid}) if $listener;
        }
        if (!@processes) {
            return $OCF_NOT_RUNNING if uptime_ms() >= $appear_by_ms;
        } else {
            $appear_by_ms = 0;
            my $is_over = uptime_ms() >= $listen_by_ms || has_other_address($addresses, @processes);
            return ($OCF_ERR_GENERIC, not_listening($processes[0])) if $is_over && $round > 1;
        }
        pause_ms($pause_ms);
    }
}

# A server binds its port once, so waiting is useless if it has done so on another address.
sub has_other_address {
    my ($addresses, @processes) = @_;
    return grep { $_->{port} eq $port && !is_wildcard($_) && !accepts($_, $port, @$addresses) }
        map { @{ listeners_of($_->{task}) // [] } } @processes;
}

sub not_listening {
    my ($process) = @_;
    my $listeners = listeners_of($process->{task})
        // return "the sockets of server $process->{pid} cannot be read: $!";
    my $text = "server $process->{pid} does not listen on $ip:$port";
    return $text if !@$listeners;
    my $others = join ', ', map { "$_->{address}:$_->{port}" } @$listeners;
    return "$text, but on $others. Set ip and port to its address on this node";
}

# Searches again after each round, because a wrapper may have restarted the server.
sub stop {
    my ($guard_pid) = @_;
    my $term_ms = least($deadline_ms - $began_ms - $KILL_MS, $TERM_MS_MAX);
    $term_ms = $TERM_MS_MIN if $term_ms < $TERM_MS_MIN;
    while (my @processes = server_processes()) {
        send_signal($_, @processes) for qw(TERM CONT); # a stopped process cannot handle SIGTERM
        my @left = survivors(uptime_ms() + $term_ms, @processes);
        print STDERR "server $_->{pid} does not end by itself; killing it\n" for @left;
        send_signal('KILL', @left);
        @left = survivors($deadline_ms, @left);
        return ($OCF_ERR_GENERIC, "server $left[0]{pid} cannot be killed") if @left;
        return ($OCF_ERR_GENERIC, 'the server is restarted by another program')
            if uptime_ms() >= $deadline_ms && server_processes();
    }
    end_guard($guard_pid) if $guard_pid;
    return $OCF_SUCCESS;
}

# The guard examines the log and the disk once more, which must precede the unmount.
sub end_guard {
    my ($pid) = @_;
    my $guard = process_status($pid) // return;
    send_signal('TERM', $guard);
    send_signal('KILL', survivors(least(uptime_ms() + $GUARD_MS, $deadline_ms), $guard));
}

sub send_signal {
    my ($signal, @processes) = @_;
    kill $signal, map { $_->{pid} } grep { is_alive($_) } @processes;
}

sub survivors {
    my ($until_ms, @processes) = @_;
    pause_ms($POLL_MS) while (@processes = grep { is_alive($_) } @processes) && uptime_ms() < $until_ms;
    return @processes;
}
