# Live migration. A mark in the running guest's XML travels with it: it is the permit for the hook
# on the target, and names the guest for a target that lacks the file. Licence: Apache-2.0.
#
# A copy whose memory is older than its disks must never run again. libvirt alone does not ensure
# that: it starts the target first, and resumes the source if the target's reply is lost
# (virDomainMigrateVersion3Full). So the guest arrives paused, and is resumed only after the
# migration has succeeded and the source's QEMU has exited. After a failure, therefore:
#   - a source that still exists is current, and may be resumed;
#   - a paused arrival may be stale, and is never resumed.
#
# The mark's attribute `arrival` is `resume` for that protocol, `paused` for a guest that was paused
# before, and `running` with post-copy, for which libvirt refuses a paused arrival.
use strict;

our ($OCF_SUCCESS, $OCF_ERR_GENERIC, $MARK_URI);
# Time reserved from the timeout, to abort a migration that has not ended.
my $ABORT_MS = 15_000;
# After an abort, virsh may still clean up the target, or complete a migration that had just ended.
my $WIND_UP_MS = 3_000;
my $RETRY_MS = 200;

sub migrate_to {
    my ($guest) = running_guest() or finish($OCF_ERR_GENERIC, 'the guest does not run here');
    my $target = manager_says('migrate_target');
    record_run($guest);
    # A target without the hook may delete a shared state
    copy_tpm(live_definition($guest->{name}));
    my %uris = migration_uris($target);
    my $session = open_session($uris{'--desturi'})
        // finish($OCF_ERR_GENERIC, "the migration to $target has not begun: $@");
    my $has_migrated = eval { hand_over($guest, $target, $session); 1 };
    my $reason = $@ =~ s/\n\z//r;
    close_session($session);
    if ($has_migrated) {
        forget_run(own_key());
        return $OCF_SUCCESS;
    }
    # libvirt's job outlives virsh
    my $until_ms = uptime_ms() + least($ABORT_MS, left_ms() / 2);
    virsh(query_ms(), 'domjobabort', domain_option($guest));
    pause_ms($RETRY_MS) while uptime_ms() < $until_ms
        && (virsh(query_ms(), 'domjobinfo', domain_option($guest)) // '') =~ /bounded/i;
    settle_migration($guest, guest_state($guest));
    finish($OCF_ERR_GENERIC, "the migration to $target has failed: $reason");
}

# Dies with the reason of a failure.
sub hand_over {
    my ($guest, $target, $session) = @_;
    my @domain = domain_option($guest);
    my @options = split ' ', parameter('migrate_options');
    # The cluster migrates only a sole copy
    my $state = settle_migration($guest, guest_state($guest), 1) // die "$@\n";
    my $arrival = arrival_for($state, @options);
    my $mark = sprintf '<migration key="%s" target="%s" arrival="%s"/>',
        own_key(), escape($target), $arrival;
    virsh(query_ms(), 'metadata', @domain, $MARK_URI, qw(--live --key quorate --set), $mark)
        // die "$@\n";
    my %settings = (migration_speed => 'setspeed', migration_downtime => 'setmaxdowntime');
    for my $name (grep { parameter($_) ne '0' } sort keys %settings) {
        virsh(query_ms(), "migrate-$settings{$name}", @domain, parameter($name))
            // log_line("$name is not applied: $@");
    }
    my @own = ('--live', $arrival eq 'running' ? () : '--suspend');
    @options = grep { !/^--(?:live|suspend)\z/ } @options;
    transfer($guest, $session, @own, @options, @domain, migration_uris($target));
    # virsh also succeeds if libvirt has failed to end the source
    kill 'KILL', $guest->{pid} if is_alive($guest);
    await_exit(left_ms() / 2, $guest) or die "QEMU (process $guest->{pid}) does not exit\n";
    # If this fails, migrate_from resumes the guest
    send_command($session, 'resume', @domain) if $arrival eq 'resume';
}

sub arrival_for {
    my ($state, @options) = @_;
    die "an earlier migration has left the guest paused\n" if is_left_paused($state);
    return 'running' if grep { $_ eq '--postcopy' } @options;
    # libvirt ends the pause of such a job itself, and the migration waits for that
    my $stays_paused = $state =~ /^paused(?! \((?:creating snapshot|saving|dumping)\))/;
    return $stays_paused || grep({ $_ eq '--suspend' } @options) ? 'paused' : 'resume';
}

sub transfer {
    my ($guest, $session, @words) = @_;
    my $abort_at_ms = uptime_ms() + left_ms() - least($ABORT_MS, left_ms() / 3);
    my ($cause, $cancel_at_ms);
    my $is_cancelled = sub {
        # Once the source exits, the abort has come too late, and only virsh knows the outcome
        return uptime_ms() > $cancel_at_ms && defined qemu_process($guest->{pid}) if $cause;
        $cause = 'it has not ended within the timeout of migrate_to' if uptime_ms() > $abort_at_ms;
        $cause = 'libvirt there no longer answers' if is_disconnected($session);
        return 0 if !$cause;
        virsh(query_ms(), 'domjobabort', domain_option($guest));
        $cancel_at_ms = uptime_ms() + least($WIND_UP_MS, left_ms() / 2);
        return 0;
    };
    cancellable_virsh($is_cancelled, left_ms(), 'migrate', @words) // die(($cause // $@) . "\n");
}

# The cluster calls this only after migrate_to has succeeded.
sub migrate_from {
    my ($guest) = guest_processes() or finish($OCF_ERR_GENERIC, 'the guest has not arrived');
    while (is_held_arrival($guest) && mark_of($guest)->{arrival} eq 'resume') {
        last if defined virsh(query_ms(), 'resume', domain_option($guest));
        finish($OCF_ERR_GENERIC, "the guest has arrived, but stays paused: $@")
            if left_ms() < 1_000 || !is_alive($guest);
        pause_ms($RETRY_MS);
    }
    remember_processes($guest);
    record_guest($guest);
    return check_guest($guest);
}

sub marked_status {
    my ($guest) = @_;
    my ($found) = grep { $_->{name} eq $guest->{name} } marked_guests();
    return $found;
}

sub mark_of {
    my $marked = marked_status(@_);
    return { target => '', arrival => 'running', %{ $marked ? $marked->{mark} : {} } };
}

# True for the QEMU of an incoming migration that has never run the guest. It is not a copy.
sub is_held_arrival {
    my ($guest) = @_;
    return 0 if grep { $_->{pid} == $guest->{pid} } remembered_processes();
    my ($mark, $status) = @{ marked_status($guest) // return 0 }{qw(mark status)};
    return ($mark->{target} // "\0") eq manager_says('on_node')
        && ($mark->{arrival} // 'running') ne 'running'
        && ($status->{state} // '') eq 'paused'
        && ($status->{reason} // '') =~ /^(?:starting up|migration|user|unknown)\z/
        && (guest_state($guest) // '') !~ /^running/;
}

sub is_left_paused {
    return $_[0] =~ /^paused \((?:migrating|post-copy)/;
}

# Ends what a migration has left behind: its pause and its mark. Returns the guest's new state.
sub settle_migration {
    my ($guest, $state, $is_sole_copy) = @_;
    return undef if !defined $state;
    my $mark = mark_of($guest);
    return $state if $mark->{target} eq '';
    if (is_left_paused($state)) {
        return $state if !$is_sole_copy;
        finish($OCF_ERR_GENERIC, "$guest->{name} is $state, and another copy may have run since")
            if $mark->{arrival} eq 'running' || $mark->{target} eq manager_says('on_node');
        return $state if $mark->{arrival} ne 'resume';
        if (!defined virsh(query_ms(), 'resume', domain_option($guest))) {
            log_line("the guest stays paused: $@");
            return $state;
        }
        log_line("resumed after the failed migration to $mark->{target}");
        $state = 'running';
    }
    remove_mark($guest);
    return $state;
}

sub remove_mark {
    my ($guest) = @_;
    virsh(query_ms(), 'metadata', domain_option($guest), $MARK_URI, qw(--live --remove))
        // log_line("the mark of the migration stays: $@");
}

sub migration_uris {
    my ($target) = @_;
    my $host = $target =~ s/^([^.]+)/$1 . parameter('migration_network_suffix')/er;
    my ($control, $data) = map { parameter($_) =~ s/%n/$target/gr } qw(remoteuri migrateuri);
    if ($control eq '') {
        my ($transport, $user) = map { parameter("migration_$_") } qw(transport user);
        $control = 'qemu' . ($transport && "+$transport") . '://'
            . ($user && "$user@") . "$host/system";
    }
    if ($data eq '' && $host ne $target) {
        $data = "tcp://$host" . (parameter('migrateport') && ':' . parameter('migrateport'));
    }
    return '--desturi', $control, $data eq '' ? () : ('--migrateuri', $data);
}

1;
