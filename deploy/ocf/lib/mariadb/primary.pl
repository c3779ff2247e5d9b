# Makes a copy the primary, keeps its record true, and ends its role. Licence: Apache-2.0.
use strict;

my $PRIMARY_SCORE = 1000;
# MariaDB turns asynchronous when a commit has waited for rpl_semi_sync_master_timeout. A site
# that configures an hour or more does not want that, so it gets a century.
my $HOUR_MS = 3_600_000;
my $CENTURY_MS = 100 * 365 * 24 * $HOUR_MS;
my $EXTEND_TIMEOUT = 'set global rpl_semi_sync_master_timeout = '
    . "if(\@\@rpl_semi_sync_master_timeout < $HOUR_MS, "
    . "\@\@rpl_semi_sync_master_timeout, $CENTURY_MS)";
my $CLIENTS = "user not in ('system user', 'event_scheduler') and command <> 'Binlog Dump'";
my $READ_ONLY_MS = 2_000;
my $READ_ONLY_ATTEMPTS = 10;

sub become_primary {
    my ($record, %basis) = @_;
    query('stop slave; set global rpl_semi_sync_master_wait_no_slave = 1, '
        . "rpl_semi_sync_master_wait_point = 'AFTER_SYNC', rpl_semi_sync_master_enabled = 1");
    start_generation($record, replication_terms(), %basis);
    query('reset slave all; set global read_only = 0');
    start_events();
    sync_state('sync_end_accepted_loss');
    set_attribute(parameter('reader_attribute'), 1);
}

# Seeds or corrects the record. Only a promotion gives it another primary.
sub maintain_record {
    my $terms = replication_terms();
    my $record = read_record();
    return claim_role($record) if is_recorded($record, $terms) && !needs_generation($record);
    $record = read_record('--latest');
    return if !may_serve($record);
    my $is_proven = $record->{generation} && !$record->{unproven}
        && (copy_state()->{source} // '') eq local_node();
    return start_generation($record, $terms, unproven => $is_proven ? undef : 1)
        if needs_generation($record);
    write_record({ %$record, %$terms, floor => position_of(server_status()->{applied}) });
    claim_role($record);
}

sub is_recorded {
    my ($record, $terms) = @_;
    return !grep { ($record->{$_} // '') ne $terms->{$_} } keys %$terms;
}

# A copy that has reported, because it missed this primary, follows only in a later generation.
sub needs_generation {
    my ($record) = @_;
    return $record->{primary} ne local_node()
        || copy_state()->{elected} != $record->{generation}
        || has_any_report($record);
}

sub start_generation {
    my ($previous, $terms, %basis) = @_;
    my @known = ($previous->{generation}, map { $_->{followed} // 0 } values %{ read_copies() });
    my ($last) = sort { $b <=> $a } @known, copy_state()->{followed};
    my $record = { %$terms, %basis, generation => $last + 1, primary => local_node() };
    $record->{logged_from} = copy_state()->{logged_from} // server_status()->{replayed};
    save_state(elected => $record->{generation});
    claim_role($record);
    write_record({ %$record, floor => position_of(server_status()->{applied}) });
    save_state(source => local_node(), followed => $record->{generation}, relay => undef);
}

sub claim_role {
    my ($record) = @_;
    save_state(legitimate => undef);
    publish_copy({ primary => $record->{generation} });
    set_candidacy($PRIMARY_SCORE, undef);
}

# Returns the fields of the record that describe the running server. `unconfirmed` counts commits
# that ended without a replica's answer, as after KILL QUERY; a change raises the floor above them.
sub replication_terms {
    my $status = 'select variable_value from information_schema.global_status where variable_name';
    my $found = query("$EXTEND_TIMEOUT; select ($status = 'rpl_semi_sync_master_no_tx') as no_tx, "
        . "($status = 'rpl_semi_sync_master_status') = 'ON' and \@\@rpl_semi_sync_master_enabled "
        . "and \@\@rpl_semi_sync_master_timeout = $CENTURY_MS "
        . 'and @@rpl_semi_sync_master_wait_no_slave as is_sync');
    my $is_sync = $found->{is_sync} eq '1';
    my @standbys = grep { $_ ne local_node() } all_nodes();
    push @standbys, 'unlisted-replica' if $is_sync && has_unlisted_replica();
    return {
        mode => $is_sync ? 'sync' : 'async',
        acks => $is_sync ? 1 : 0,
        standbys => join(',', @standbys),
        unconfirmed => $is_sync ? $found->{no_tx} : 0,
    };
}

# A semi-synchronous replica outside node_list confirms commits too, but never reports.
sub has_unlisted_replica {
    my $copies = read_copies();
    my %known = split /[:,]/, copy_state()->{members} // '';
    my %ids = map { $_ => ($copies->{$_} // {})->{id} // $known{$_} // 0 } all_nodes();
    save_state(members => join ',', map { "$_:$ids{$_}" } sort keys %ids);
    # Listed twice, because a replica may come or go meanwhile
    my @fields = query_fields('show slave hosts; '
        . "show global status like 'rpl_semi_sync_master_clients'; show slave hosts");
    my ($confirming, %connected);
    while (my ($name, $value) = splice @fields, 0, 2) {
        $connected{$value} = 1 if $name eq 'Server_id';
        $confirming = $value if $name eq 'Value';
    }
    return $confirming > grep { $connected{$_} } values %ids;
}

# A commit that waits for a replica blocks read_only. Turning semi-synchronous replication off
# would acknowledge that commit, so its client is disconnected instead.
sub end_writes {
    stop_events();
    for (1 .. $READ_ONLY_ATTEMPTS) {
        kill_threads(threads($CLIENTS));
        next if !eval { query('set global read_only = 1', limit_ms => $READ_ONLY_MS) };
        kill_threads(threads($CLIENTS));
        return 1;
    }
    die "MariaDB does not become read-only: $@";
}

# Whatever this server writes from now on is errant.
sub end_term {
    my $state = copy_state();
    return if ($state->{source} // '') ne local_node() || defined $state->{legitimate};
    stop_events();
    set_attribute(parameter('reader_attribute'), 0);
    save_state(legitimate => server_status()->{applied});
}

1;
