# This copy's part while there is no primary: it stops receiving, applies its backlog, reports, and
# judges itself by proof.pl. Nothing here waits for the backlog. Licence: Apache-2.0.
use strict;

our $NEVER;
# Of the complete copies, prefer one that all others can follow without a new copy of the data
my %SCORE = (accepted => 500, last_primary => 200, most => 100, complete => 10, errant => 5);
# How long the reports of running copies, or a demoted primary's last commits, are awaited
my $REPORTS_MS = 10_000;
my $LAST_COMMITS_MS = 2_000;
my $POLL_MS = 100;

# Returns { score, wait }. `is_elected` is set if this copy may be promoted now.
sub stand_for_election {
    my ($record, $copies) = @_;
    my ($node, @nodes) = (local_node(), all_nodes());
    receive_last_commits($copies->{ $record->{primary} });
    my $own = publish_report($record);
    $copies = { %{ read_copies() }, $node => $own->{report} };
    my %reports = map { $_ => $copies->{$_} }
        grep { ($copies->{$_}{generation} // -1) == $record->{generation} } keys %$copies;
    my @complete = grep { $reports{$_} && is_complete($_, $record, \%reports, \@nodes) } @nodes;
    my $is_accepted = defined $own->{report}{has} && is_loss_accepted($record);
    # A running copy that is about to report is not missing, and must cause no alert
    my @silent = grep { !$reports{$_} } keys %$copies;
    my $is_early = abs(uptime_ms() - copy_state()->{reported_ms}) < $REPORTS_MS;
    my $pending = @silent && $is_early && { score => $NEVER, is_pending => 1 };
    if (!$is_accepted && !grep { $_ eq $node } @complete) {
        return { score => $NEVER } if @complete;
        return waiting("unknown:$own->{fault}") if $own->{fault};
        return $pending || waiting(missing_evidence($record, \%reports, \@nodes));
    }
    return waiting('applying') if $own->{is_applying};
    return elected('accepted') if $is_accepted;
    return $pending if $pending && $record->{mode} eq 'async';
    if (!$record->{generation} && $node ne $complete[0]) {
        # Of equal copies, a new site promotes the first in node_list
        return { is_elected => 1, score => has_score($complete[0]) ? $SCORE{complete} : undef };
    }
    return elected('errant') if $own->{report}{errant};
    return elected('last_primary') if $node eq $record->{primary};
    return elected(has_most($node, \%reports) ? 'most' : 'complete');
}

sub elected {
    my ($rank) = @_;
    return { is_elected => 1, score => $SCORE{$rank} };
}

sub waiting {
    my ($reason) = @_;
    return { score => $NEVER, wait => $reason };
}

sub receive_last_commits {
    my ($primary) = @_;
    my $until_ms = uptime_ms() + $LAST_COMMITS_MS;
    while ($primary && uptime_ms() < $until_ms) {
        my $status = server_status();
        last if !$status->{is_connected} || contains($status->{Gtid_IO_Pos}, $primary->{bound});
        pause_ms($POLL_MS);
    }
}

# Returns { report, is_applying, fault }.
sub publish_report {
    my ($record) = @_;
    my $state = copy_state();
    save_state(reported => $record->{generation}, reported_ms => uptime_ms())
        if $state->{reported} != $record->{generation};
    stop_recloning() if !is_half_loaded();
    my $before = server_status();
    die "the server accepts writes\n" if $before->{is_writable};
    my $received = eval { stop_receiving($before) };
    my $fault = $@ =~ s/\n.*//sr;
    my $status = server_status();
    die "$fault\n" if $status->{has_receiver};
    # A restarted applier shows no error until it has failed again
    my $error = $status->{Last_SQL_Errno}
        || ($before->{applied} eq $status->{applied} && $before->{Last_SQL_Errno});
    $fault = 'its data is an unfinished copy' if is_half_loaded();
    my $own = compose_report(local_node(), $record, $status, $state,
        received => $received, fault => $fault, error => $error);
    delete $own->{report}{has} if is_half_loaded();
    publish_copy($own->{report});
    return $own;
}

# Returns the received position, or undef if it is not known yet. The applier keeps running.
sub stop_receiving {
    my ($status) = @_;
    my $state = copy_state();
    my $is_live = $status->{Using_Gtid} ne 'No'
        && ($status->{has_receiver} || $status->{has_applier});
    # In this order, because the server deletes the relay log if both threads are stopped
    query('start slave sql_thread; stop slave io_thread') if $status->{has_receiver};
    my $is_redirected = !grep { $status->{Master_Host} eq $_ } '', $state->{host} // '';
    my $is_open = ($state->{relay} // '') eq 'open';
    save_state(source => undef, relay => undef)
        if $is_redirected || ($is_open && is_relay_log_reset($status));
    return '' if !$is_live && !$state->{relay};
    my $received = $is_live ? server_status()->{Gtid_IO_Pos} : replay_relay_log($status);
    return $received if !defined $received || !$state->{relay};
    my $floor = position_of($state->{floor}, $received, server_status()->{replayed});
    save_state(relay => 'closed', floor => $floor);
    return $received;
}

1;
