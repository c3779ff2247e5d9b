# Connects a copy to the recorded primary. Licence: Apache-2.0.
use strict;

our $NEVER = '-INFINITY';
my $STOP_MS = 5_000;
my $SOURCE_MS = 1_000;
my $CONNECT_POLLS = 10;
my $POLL_MS = 100;
my $LAG_S = 3; # as in the replication check
# The primary's answers to a position that is on another branch, or older than its binary logs
my $CANNOT_SERVE = qr/not in the master's binlog|missing the GTID|Could not find GTID state/;
# Why a copy is not replaced yet: it awaits its turn, or the administrator's decision
my @WAIT_FIELDS = qw(attempts diverged);
my %replica;

# `$before` has the fields of this copy's attribute. Returns { score }.
sub follow {
    my ($record, $before) = @_;
    # The primary answers the report with a new generation
    return publish_report($record) && { score => $NEVER }
        if copy_state()->{reported} == $record->{generation};
    my $status = server_status();
    my $errant = find_errant($record, $status);
    publish_replica($record, id => $status->{server_id}, errant => $errant || undef,
        copying => is_recloning() || undef, map { $_ => $before->{$_} } @WAIT_FIELDS);
    # These stay only if reclone.pl sets them again
    delete @replica{@WAIT_FIELDS};
    my $verdict = eval { replicate($record, $status) };
    my $error = $@;
    publish_replica($record) if grep { defined $before->{$_} } @WAIT_FIELDS;
    die $error if !$verdict;
    return $verdict;
}

# A current replica has the lowest score, which permits a move; an election replaces that score.
# While it lags, it rules out a move, because the primary would be demoted in vain.
sub replicate {
    my ($record, $status) = @_;
    my $state = copy_state();
    my $is_listed = grep { $_ eq local_node() } standbys_of($record);
    return { score => $NEVER } if !$is_listed || is_recloning();
    if (is_copy_requested()) {
        return { score => $NEVER } if eval { reclone($record, host_of($record->{primary})) };
        log_line($@) if $@;
        $status = server_status();
    }
    my $has_failed = !$status->{has_receiver} && $status->{Last_IO_Errno};
    $status = connect_to($record)
        if $state->{followed} != $record->{generation}
        || ($state->{linked} // '') ne incarnation()
        || $status->{Master_Host} eq ''
        || ($has_failed && !$status->{has_applier});
    if ($status->{Last_IO_Error} =~ $CANNOT_SERVE) {
        my $is_ancestor = contains(history_at($state->{host}), position_of($status->{applied}));
        reclone($record, $state->{host}, is_diverged => !$is_ancestor);
    }
    elsif ($has_failed && $status->{has_applier}) { query('start slave io_thread') }
    return { score => $NEVER } if !$status->{is_connected} || $replica{errant};
    # The wait overlooks what a former primary has written itself
    return { score => 1 } if contains($status->{applied}, $status->{Gtid_IO_Pos});
    my $received = quoted($status->{Gtid_IO_Pos});
    my $late = query("select master_gtid_wait($received, $LAG_S) as late")->{late};
    return { score => 1 } if $late eq '0';
    # Remember the backlog, in case somebody deletes the relay log
    save_state(floor => position_of($state->{floor}, $status->{Gtid_IO_Pos}));
    return { score => $NEVER };
}

# Adds to the fields of this copy's attribute.
sub publish_replica {
    my ($record, %changes) = @_;
    %replica = (%replica, replica => $record->{generation}, %changes);
    publish_copy(\%replica);
}

# An earlier release did not note which of its own transactions are legitimate. The primary knows.
sub find_errant {
    my ($record, $status) = @_;
    my $errant = errant_of(local_node(), $status, copy_state());
    return $errant if $errant eq '' || defined copy_state()->{legitimate};
    my $history = eval { history_at(host_of($record->{primary})) } // return '';
    return $errant if !contains($history, $errant);
    save_state(legitimate => $status->{applied});
    return '';
}

sub connect_to {
    my ($record) = @_;
    my $host = host_of($record->{primary});
    # This comes first, so that the relay log is still applied while the primary is unreachable
    my $tls = offers_tls($host);
    stop_replication();
    my $applied = server_status()->{applied};
    my $position = position_of($applied);
    my $history = history_at($host);
    my $is_new_source = (copy_state()->{source} // $record->{primary}) ne $record->{primary};
    save_state(
        source => $record->{primary}, host => $host,
        floor => $is_new_source ? '' : position_of($history),
        map { $_ => undef } qw(relay linked scan_server),
    );
    my $is_blank = $position eq '' && $record->{floor} ne '';
    # The primary would silently skip what its binary log lacks
    my $is_too_old = !contains(all_up_to($position), $record->{logged_from});
    my $is_diverged = !is_half_loaded() && !contains($history, $position);
    if (is_half_loaded() || $is_blank || $is_too_old || $is_diverged) {
        reclone($record, $host, is_diverged => $is_diverged);
        return server_status();
    }
    my $change = sprintf 'change master to master_host = %s, master_port = %d, master_user = %s, '
        . 'master_password = %s, master_use_gtid = current_pos, master_connect_retry = 1, '
        . 'master_ssl = %d', quoted($host), parameter('replication_port'),
        map({ quoted(parameter("replication_$_")) } qw(user passwd)), $tls;
    query('set global rpl_semi_sync_master_enabled = 0, rpl_semi_sync_slave_enabled = 1, '
        . 'rpl_semi_sync_slave_kill_conn_timeout = 1, '
        . 'sync_relay_log = 1, sync_relay_log_info = 1, sync_master_info = 1');
    # A crash can leave the files about the previous source unreadable
    eval { query($change) } or query("reset slave all; $change");
    save_state(relay => 'open', followed => $record->{generation}, legitimate => $applied);
    query('start slave');
    save_state(linked => incarnation());
    log_line("following $record->{primary} from $position");
    for (1 .. $CONNECT_POLLS) {
        last if server_status()->{is_connected};
        pause_ms($POLL_MS);
    }
    return server_status();
}

# A restored copy, or a replica of another agent, has a position that its binary log lacks. As a
# primary it could not serve that position, so a harmless statement is logged under it.
sub mark_log_start {
    my $status = server_status();
    for my $gtid (gtids($status->{replayed})) {
        next if contains(all_up_to($status->{logged}), join '-', @$gtid);
        query(sprintf 'set gtid_domain_id = %s, server_id = %s, gtid_seq_no = %s; flush privileges',
            @$gtid);
    }
    save_state(logged_from => $status->{replayed});
}

# A primary can outlive its attribute, as when Quorate restarts on a node in maintenance.
sub has_writable_source {
    my $status = server_status();
    return $status->{is_connected}
        && eval { is_writable(host => $status->{Master_Host}, limit_ms => $SOURCE_MS) };
}

# STOP SLAVE waits for the applier, and continues in the server when its client has given up.
sub stop_replication {
    kill_threads(threads("command like 'Slave\\_%' and state like 'Waiting for % lock'"));
    die "replication is still stopping\n" if threads("info = 'stop slave'");
    query('stop slave', limit_ms => $STOP_MS);
}

1;
