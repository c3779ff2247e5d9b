# Reports the disks that a guest writes, and the stamp of its TPM, to the cluster. The cluster then
# holds a start that would abandon either. Only a start can fail here. Licence: Apache-2.0.
#
# The protocol is described in services/policy-engine/src/calls/guest-calls.ts.
use strict;

our ($LIBRARY, $RUN, $OCF_ERR_GENERIC, $OCF_ERR_INSTALLED, $OCF_ERR_CONFIGURED);
our ($is_library, $ATTRIBUTES);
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
    my $last = last_run(own_key());
    my @fields = (%tpm, disk_fields(defined => $guest), end_fields($last));
    my $answer = ask_cluster('start', @fields, local => manager_says('without_quorum'));
    # Unlike $OCF_ERR_CONFIGURED, this lets the cluster try a host that has what this one lacks
    finish($OCF_ERR_INSTALLED, $answer->{held}, 'refusal') if $answer->{held};
    finish($OCF_ERR_GENERIC, "the cluster's record cannot be read: $answer->{error}")
        if $answer->{error};
    refuse_abandoning($last) if $answer->{unrecorded};
    return if $tpm{tpm} ne 'present';
    # All copies of the state must be outdated before the guest can change it
    keep_last_run(own_key(), $guest, 'seen');
    bounded(sub { store_private(unused_tpm_file(), state_content(tpm_of($guest))) });
    my $failure = report('boots', $guest, \%tpm, disk_fields(disk => $guest))->{error};
    finish($OCF_ERR_GENERIC, "the state of the TPM cannot be recorded: $failure")
        if $failure && !$answer->{is_sole_state};
}

# Until the cluster keeps records, no other host knows of these writes. So none may be tried.
sub refuse_abandoning {
    my @disks = abandoned_disks($_[0]) or return;
    finish($OCF_ERR_CONFIGURED, "its definition lacks @{[ join ', ', @disks ]}, which the guest "
        . 'has last written to. Put that into the XML file on every host, or give up those writes '
        . 'by deleting ' . join(' and ', last_files(own_key())) . '. Then clean up', 'refusal');
}

# Returns the disks of the last run that the definition lacks, unless they have been superseded.
sub abandoned_disks {
    my ($last) = @_;
    return () if !$last;
    my %is_written = map { $_ => 1 } written_disks($last->{element});
    my @defined = definition()->{error} ? () : written_disks(definition()->{element});
    my @replaced = grep { !delete $is_written{$_} } @defined;
    return () if !%is_written;
    # A merge, or a run on another host, has written to the image below
    my @below = @replaced ? @replaced : @defined;
    return () if bounded(sub { print grep { -f && (stat _)[9] > $last->{noted_at} } @below });
    return sort keys %is_written;
}

sub record_run {
    my ($process) = @_;
    unlink unused_tpm_file();
    my $live = live_definition($process->{name}) // return;
    note_run(own_key(), $live) or log_line("the definition of this run is not kept: $!");
    my %tpm = tpm_report($live, \&restore_state);
    my $answer = report('runs', $live, \%tpm, disk_fields(disk => $live));
    return log_line("the disks are not recorded: $answer->{error}") if $answer->{error};
    # The guest may have ended meanwhile
    note_run(own_key(), $live, 'seen') if !$answer->{unrecorded} && open_run(own_key());
}

# Call when the guest has no process. Reports a run here whose end is not on record yet.
sub record_end {
    # libvirt removes the status only after the hook has seen the end
    my ($status) = open_run(own_key()) ? map { live_definition($_) // () } guest_names() : ();
    close_run(own_key(), $status);
    report_end(last_run(own_key()) // return);
}

sub report_end {
    my ($last) = @_;
    my $guest = $last // definition();
    # libvirt may still delete the state, and a new stamp with it
    my $is_settled = !tpm_of($guest) || (left_ms() > $LEFT_MS_MIN && await_shut_off($guest));
    my %tpm = $is_settled ? tpm_report($guest, \&restore_state) : (tpm => 'unknown');
    my @unused = $is_settled && is_tpm_unused($guest) ? (unused => 1) : ();
    my $answer = report('ended', $guest, \%tpm, end_fields($last), @unused);
    return log_line("the disks are not recorded: $answer->{error}") if $answer->{error};
    unlink unused_tpm_file();
    my @abandoned = $answer->{unrecorded} ? abandoned_disks($last) : ();
    forget_run(own_key()) if !@abandoned;
    copy_tpm($guest) if $is_settled;
}

# Call when the guest has no process. The cluster may never have seen it run, or never seen it end.
sub record_stopped_tpm {
    my $guest = definition();
    return if !tpm_of($guest);
    my $answer = ask_cluster('found', tpm_report($guest, \&restore_state));
    report_end() if defined $answer->{renew} && !last_run(own_key());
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

sub unused_tpm_file {
    return "$RUN/" . own_key() . '.tpm';
}

# True after a start that has failed without changing the state.
sub is_tpm_unused {
    my $tpm = tpm_of($_[0]) // return 0;
    my $before = slurp(unused_tpm_file()) or return 0;
    return bounded(sub { print state_content($tpm) eq $before });
}

sub end_fields {
    my ($last) = @_;
    return disk_fields(disk => $last), $last && $last->{is_unseen} ? (unseen => 1) : ();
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

# Renews the stamp if the cluster asks for it. Returns as `ask_cluster` does.
sub report {
    my ($task, $guest, $tpm, @disks) = @_;
    push @disks, disk_fields(defined => definition()->{error} ? $guest : definition())
        if $guest->{element};
    my $answer = ask_cluster($task, %$tpm, @disks);
    my $floor = $answer->{renew} // return $answer;
    # A run outranks a simultaneous end on another host, and by the clock, a deleted record
    ($floor) = sort { $b <=> $a } $floor + 1, time() if $task ne 'ended';
    my %renewed = tpm_report($guest, sub { renew_stamp($_[0], $floor) });
    my %failure = $renewed{tpm} eq 'unknown' ? (error => $@) : ();
    # Before the boot, the state is still the recorded one
    return \%failure if %failure && $task eq 'boots';
    return { %failure, %{ ask_cluster($task, %renewed, @disks, renewed => 1) } };
}

# Returns the fields of the answer, { held }, or { error }.
sub ask_cluster {
    my ($task, @fields) = @_;
    # Somebody may run the agent by hand
    return {} if !$ENV{QUORATE_ATTRIBUTES};
    push @fields, uuid => definition()->{uuid} // '';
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
    return { unrecorded => 1 } if $answer[0] == $USAGE;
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
