# Guards the disk of a PVFS2 server, which acknowledges writes that the disk has refused.
# Licence: Apache-2.0.
#
#   perl guard.pl check DIRECTORY...                  prints why no server may start, and exits with 65
#   perl guard.pl watch STATE PID LOG DIRECTORY...    leaves a process that lasts as long as the server
#
# A disk can fill up between two monitors, so that process stops the server itself, and writes the
# reason to STATE.full. Its own pid is in STATE.guard. It reports full disks and refused writes to
# the cluster. A directory that is not known is an empty string.
use strict;

BEGIN {
    my $folder = (__FILE__ =~ m{^/} ? '' : './') . __FILE__ =~ s{[^/]*\z}{}r;
    require "$folder$_" for qw(../agent.pl processes.pl request.pl reserve.pl refused-writes.pl);
}

my $FULL = 65;
my ($PAUSE_MS_MIN, $PAUSE_MS_MAX) = (40, 1_000);
# The guard waits long for a hanging disk, because each attempt would leave a process behind.
my ($CHECK_MS, $MEASURE_MS, $LAST_MS) = (2_000, 3_600_000, 300);
my ($TERM_MS, $REPORT_MS) = (10_000, 10_000);
my $REPORT_ATTEMPTS_MAX = 86_400;
# Writes fail a little before nothing is left. This is a share of the floor.
my $EXHAUSTED_SHARE = 1 / 8;
my $WNOHANG = 1;

my ($task, @arguments) = @ARGV;
my ($state, $server_pid, $log_file) = $task eq 'watch' ? splice(@arguments, 0, 3) : ();
my @directories = grep { $_ ne '' } @arguments;
my (%best, %reporter);
exit($task eq 'watch' ? begin() : check());

sub check {
    my ($short) = grep { $_->{free} < $_->{floor} } supplies_of($CHECK_MS, $<, @directories) or return 0;
    print "the disk is full: no $short->{what}. Enlarge it, or see docs/recipes/pvfs2.md#a-full-disk\n";
    report('full');
    return $FULL;
}

sub begin {
    my $server = process_status($server_pid) // return 0;
    my $has_logged_refusal = follow_log($log_file);
    my $is_ending;
    $SIG{TERM} = sub { $is_ending = 1 };
    $0 = 'storage-guard'; # the agent checks this name before it trusts the pid
    my $pid = fork() // die "no process can be started: $!\n";
    if ($pid > 0) {
        setpgrp($pid, $pid);
        return 0 if write_file("$state.guard", "$pid\n");
        kill 'KILL', $pid; # no stop would find it
        die "$state.guard: $!\n";
    }
    detach();
    my ($user) = proc_text("$server->{task}/status") =~ /^Uid:\s+\d+\s+(\d+)/m;
    while (1) {
        my $is_last = $is_ending || !is_alive($server);
        my @supplies = supplies_of($is_last ? $LAST_MS : $MEASURE_MS, $user // 0, @directories);
        my $pause_ms = $is_last ? 0 : guard_supplies($server, @supplies);
        # Berkeley DB reports a full disk, but the writes of file data fail silently.
        report('refused') if grep({ is_exhausted($_) } @supplies) || $has_logged_refusal->()
            || grep { is_read_only($_) } @directories;
        return 0 if $is_last;
        pause_ms($pause_ms) if !$is_ending;
    }
}

# Stops the server if a supply is short. Returns the time until one could be.
sub guard_supplies {
    my ($server, @supplies) = @_;
    my $pause_ms = $PAUSE_MS_MAX;
    for my $supply (@supplies) {
        my ($what, $free) = @$supply{qw(what free)};
        $best{$what} = most($best{$what} // 0, $free);
        my $limit = limit_of($supply, $best{$what});
        stop_server($server, $what, $free < $limit / 2) if $free < $limit;
        next if $limit == 0;
        $pause_ms = least($pause_ms, ($free - $limit) / $supply->{per_ms});
    }
    return most($pause_ms, $PAUSE_MS_MIN);
}

sub is_exhausted {
    my ($supply) = @_;
    return $supply->{free} <= $supply->{floor} * $EXHAUSTED_SHARE;
}

# After SIGTERM the server completes the requests that it has begun, which may take more space.
sub stop_server {
    my ($server, $what, $is_urgent) = @_;
    my $is_first = !defined $server->{stopped_ms};
    $server->{stopped_ms} //= uptime_ms();
    write_file("$state.full", "the server was stopped, because its disk has hardly any $what\n") if $is_first;
    $is_urgent ||= uptime_ms() - $server->{stopped_ms} >= $TERM_MS;
    kill $is_urgent ? 'KILL' : 'TERM', $server->{pid} if ($is_first || $is_urgent) && is_alive($server);
    report('full') if $is_first;
}

# Reports in a process that outlasts a stop, because the cluster may have no quorum at the moment.
sub report {
    my ($fault) = @_;
    return if !$ENV{QUORATE_ATTRIBUTES};
    return if $reporter{$fault} && waitpid($reporter{$fault}, $WNOHANG) == 0;
    $reporter{$fault} = fork() // return;
    return if $reporter{$fault} > 0;
    $0 = 'storage-report';
    close_log(); # it may be on the server's disk, which the next stop unmounts
    detach();
    $SIG{TERM} = 'DEFAULT';
    for (1 .. $REPORT_ATTEMPTS_MAX) {
        my ($code) = in_child($REPORT_MS, sub { (request('fault', $fault))[0] eq 'ok' ? 0 : 1 });
        last if ($code // 1) == 0 || !-d ($ENV{HA_RSCTMP} // '');
        pause_ms($PAUSE_MS_MAX);
    }
    exit 0;
}

sub detach {
    setpgrp(0, 0);
    chdir '/';
    open(STDIN, '<', '/dev/null');
    open($_, '>', '/dev/null') for \*STDOUT, \*STDERR;
}

sub write_file {
    my ($path, $text) = @_;
    my $file;
    return open($file, '>', $path) && print({$file} $text) && close($file);
}
