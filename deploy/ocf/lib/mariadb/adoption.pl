# A writable server that the record does not name. It is adopted only after a clean switchover by
# hand: the recorded primary is read-only or stopped, and this server has all that it had.
# Licence: Apache-2.0.
use strict;

# Somebody may start a stopped server again, so the statement about its end expires
my $STATEMENT_S = 30;
my $AWAIT_STATEMENT_MS = 5_000;
my $POLL_MS = 200;
# The flags of a binary log's first event. The lowest is set until the log is closed in order
my $IN_USE_OFFSET = 21;

# True if this writable server must not be the primary. Dies if that is unknown.
sub is_stray_primary {
    return 0 if may_serve(read_record());
    my $record = read_record('--latest');
    return 0 if may_serve($record);
    return 1 if !is_clean_switchover($record);
    log_line("this server was made writable by hand, and has all of $record->{primary}");
    become_primary($record, unproven => $record->{unproven});
    return 0;
}

# A replaced CIB can have an earlier record than the promotion of this server.
sub may_serve {
    my ($record) = @_;
    my $state = copy_state();
    return !$record->{generation} || $record->{primary} eq local_node()
        || (($state->{source} // '') eq local_node() && $state->{followed} > $record->{generation});
}

sub is_clean_switchover {
    my ($record) = @_;
    my $host = host_of($record->{primary});
    my $until_ms = uptime_ms() + least($AWAIT_STATEMENT_MS, left_ms() / 4);
    my $end;
    until (defined $end) {
        my $is_writable = eval { is_writable(host => $host) ? 1 : 0 };
        return 0 if $is_writable;
        $end = defined $is_writable ? eval { history_at($host) } : stated_end($record);
        return 0 if !defined $end && uptime_ms() > $until_ms;
        pause_ms($POLL_MS) if !defined $end;
    }
    # With a report, the cluster is about to promote a server of its own choice
    return 0 if has_any_report($record);
    return contains(server_status()->{applied}, position_of($end), $record->{floor});
}

sub stated_end {
    my ($record) = @_;
    my $statement = read_copies('ended')->{ $record->{primary} } // return undef;
    return abs(time() - $statement->{time}) <= $STATEMENT_S ? $statement->{has} : undef;
}

# Runs for a stopped server. An orderly shutdown leaves its history beside the binary logs.
sub state_end {
    return if (copy_state()->{source} // '') ne local_node();
    my $entries;
    as_owner(sub { opendir($entries, parameter('datadir')) or die "no data directory: $!\n" });
    my @names = readdir $entries;
    my ($stem, @more) = map { /^(.+)\.state\z/ } @names;
    return if !defined $stem || @more;
    my $path = data_file("$stem.state");
    my ($last) = sort { $b <=> $a } map { /^\Q$stem\E\.(\d+)\z/ } @names;
    return if !defined $last || !is_log_closed(data_file("$stem.$last"));
    my $has = history_of(owned_text($path));
    publish_copy({ time => time(), has => $has }, 'ended') if $has ne '';
}

sub is_log_closed {
    my ($path) = @_;
    my $file = open_owned($path) // return 0;
    my $head;
    return (read($file, $head, $IN_USE_OFFSET + 1) // 0) > $IN_USE_OFFSET
        && !(ord(substr $head, $IN_USE_OFFSET) & 1);
}

1;
