# Reports the disks that a guest writes, and the stamp of its TPM, to the cluster. The cluster then
# holds a start that would abandon either. Only a start can fail here. Licence: Apache-2.0.
#
# The protocol is described in services/policy-engine/src/calls/guest-calls.ts.
use strict;

our ($LIBRARY, $RUN, $OCF_ERR_GENERIC, $OCF_ERR_INSTALLED, $is_library, $ATTRIBUTES);
my $STEP_MS = 5_000;
my $START_MS = 20_000;
# With less time left, an action ends without its report.
my $LEFT_MS_MIN = 1_000;
my ($USAGE, $HELD) = (64, 65);

# Exits unless the definition may boot here.
sub permit_start {
    my ($guest) = @_;
    record_end();
    my %tpm = tpm_report($guest, \&restore_state);
    finish($OCF_ERR_GENERIC, "the state of the TPM cannot be read: $@") if $tpm{tpm} eq 'unknown';
    # Without quorum, the last run here is not on record
    my @unrecorded = disk_fields(disk => last_definition());
    my $answer = ask_cluster('start', %tpm, disk_fields(defined => $guest), @unrecorded);
    # Unlike $OCF_ERR_CONFIGURED, this lets the cluster try a host that has what this one lacks
    finish($OCF_ERR_INSTALLED, $answer->{held}, 'refusal') if $answer->{held};
    finish($OCF_ERR_GENERIC, "the cluster's record cannot be read: $answer->{error}")
        if $answer->{error};
    return if $tpm{tpm} ne 'present';
    # All copies of the state must be outdated before the guest can change it
    begin_run('starting');
    my $failure = report('runs', $guest, \%tpm, disk_fields(disk => $guest));
    finish($OCF_ERR_GENERIC, "the state of the TPM cannot be recorded: $failure")
        if $failure && !$answer->{is_sole_state};
}

sub record_run {
    my ($process) = @_;
    begin_run($process->{pid});
    my $live = live_definition($process->{name}) // return;
    my %tpm = tpm_report($live, \&restore_state);
    my $failure = report('runs', $live, \%tpm, disk_fields(disk => $live));
    log_line("the disks are not recorded: $failure") if $failure;
}

# Call when the guest has no process. Reports what has changed since the last monitor.
sub record_end {
    return if !-e run_file();
    my $last = last_definition();
    my $guest = $last // definition();
    # libvirt may still delete the state, and a new stamp with it
    my $is_settled = !tpm_of($guest) || (left_ms() > $LEFT_MS_MIN && await_shut_off($guest));
    my %tpm = $is_settled ? tpm_report($guest, \&restore_state) : (tpm => 'unknown');
    my $failure = report('ended', $guest, \%tpm, disk_fields(disk => $last));
    return log_line("the disks are not recorded: $failure") if $failure;
    forget_run();
    copy_tpm($guest) if $is_settled;
}

# Call when the guest has no process. The cluster may never have seen it run.
sub record_stopped_tpm {
    my $guest = definition();
    return if !tpm_of($guest);
    ask_cluster('found', tpm_report($guest, \&restore_state));
}

# Returns when the guest last began to run on another host, in seconds, or 0.
sub moved_away_at {
    my $answer = ask_cluster('check');
    return ($answer->{node} // '') eq manager_says('on_node') ? 0 : $answer->{since} // 0;
}

sub copy_tpm {
    my $tpm = tpm_of($_[0] // return) // return;
    bounded(sub { save_state($tpm) }) // log_line($@);
}

sub run_file {
    return "$RUN/" . own_key() . '.run';
}

sub last_file {
    return "$RUN/" . own_key() . '.last';
}

sub begin_run {
    my ($pid) = @_;
    return if (slurp(run_file()) // '') eq $pid;
    unlink last_file();
    store(run_file(), $pid) or log_line("$RUN: $!");
}

sub forget_run {
    unlink run_file(), last_file();
}

# Returns the definition with which the unreported run has ended, or undef.
sub last_definition {
    return undef if !-e run_file();
    # libvirt removes the status only after the hook has saved it
    my ($status) = map { live_definition($_) // () } guest_names();
    return eval { parse_domain(slurp(last_file()) // '') } // $status;
}

sub disk_fields {
    my ($field, $guest) = @_;
    return map { ($field => $_) } $guest ? written_disks($guest->{element}) : ();
}

# Runs `$change` on the state first. After the answer `unknown`, the reason is in $@.
sub tpm_report {
    my ($guest, $change) = @_;
    my $tpm = tpm_of($guest) // return (tpm => 'none');
    my $text = bounded(sub { $change->($tpm); print "\0", join "\0", tpm_facts($tpm) })
        // return (tpm => 'unknown');
    my (undef, @facts) = split /\0/, $text;
    return @facts;
}

# Renews the stamp if the cluster asks for it. Returns the reason of a failure, or undef.
sub report {
    my ($task, $guest, $tpm, @disks) = @_;
    push @disks, disk_fields(defined => definition()->{error} ? $guest : definition())
        if $guest->{element};
    my $answer = ask_cluster($task, %$tpm, @disks);
    my $floor = $answer->{renew} // return $answer->{error};
    my %renewed = tpm_report($guest, sub { renew_stamp($_[0], $floor) });
    my $failure = $renewed{tpm} eq 'unknown' ? $@ : undef;
    # Before the boot, the state is still the recorded one
    return $failure if $failure && (slurp(run_file()) // '') eq 'starting' && $task eq 'runs';
    return ask_cluster($task, %renewed, @disks, renewed => 1)->{error} // $failure;
}

# Returns the fields of the answer, { held }, or { error }.
sub ask_cluster {
    my ($task, @fields) = @_;
    # Somebody may run the agent by hand
    return {} if !$ENV{QUORATE_ATTRIBUTES};
    my @words = ('guest', $task, '', resource_id(), config => parameter('config'), @fields);
    my $is_start = $task eq 'start';
    my $text = bounded(sub {
        $is_library = 1;
        require "$LIBRARY/../tools/quorate-tool";
        my ($request, $line) = join ' ', map { encoded($_) } @words;
        do {
            my $socket = connected($ATTRIBUTES);
            $line = $socket && said($socket, $request, $START_MS / 1000);
        } while (!$line && $is_start && waits_for_restart());
        die "the policy-engine does not answer\n" if !$line;
        print join "\0", map { decoded($_) } split / /, $line =~ s/\n\z//r, -1;
    }, $is_start ? $START_MS : $STEP_MS) // return { error => $@ };
    my ($kind, @answer) = split /\0/, $text, -1;
    return {@answer} if $kind eq 'ok';
    # During an upgrade, the policy-engine may not know the call yet
    return {} if $answer[0] == $USAGE;
    return { ($answer[0] == $HELD ? 'held' : 'error') => $answer[1] };
}

# Runs a sub in a child process. Returns its output, or undef with the reason in $@.
sub bounded {
    my ($work, $limit_ms) = @_;
    my ($code, $text) = left_ms() < $LEFT_MS_MIN ? ()
        : in_child(least($limit_ms // $STEP_MS, left_ms() / 3), sub {
            return 0 if eval { $work->(); 1 };
            print $@;
            return 1;
        });
    return $text if ($code // 1) == 0;
    $@ = defined $code && $text =~ s/\n.*//sr || 'it has timed out';
    return undef;
}

1;
