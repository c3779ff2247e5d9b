# Recovers the relay log. With GTIDs, MariaDB deletes it when a replication thread starts while
# both are stopped, as after every restart, although it may hold the only copy of a commit.
# Replaying it by file and offset keeps it. Licence: Apache-2.0.
use strict;

my ($FIRST_EVENT, $HEADER_BYTES) = (4, 19);
my ($QUERY, $XID, $XA_PREPARE, $GTID, $ENCRYPTION, $COMPRESSED_QUERY) = (2, 16, 38, 162, 164, 165);
# The flag of a transaction that is one statement, without COMMIT
my $STANDALONE = 1;
my $SCAN_S = 5;

# Returns the position that the relay log reaches, and starts to apply it. Returns undef if the
# log is too long for one call; the next call continues.
sub replay_relay_log {
    my ($status) = @_;
    my $state = copy_state();
    my $is_current = ($state->{scan_server} // '') eq incarnation();
    return $state->{scan_end} if $is_current && $status->{has_applier};
    stop_replication();
    my $applied = progress_of(local_node(), server_status(), $state);
    my %scan = (scan_server => incarnation(), scan_applied => $applied, scan_end => '');
    @scan{qw(scan_next scan_first)} = ('0:0', undef);
    %scan = %$state{ keys %scan } if $is_current && $state->{scan_applied} eq $applied;
    my $files = relay_files($status);
    my $is_done = scan($files, \%scan);
    save_state(%scan);
    return undef if !$is_done;
    return $scan{scan_end} if !defined $scan{scan_first};
    my ($number, $offset) = $scan{scan_first} =~ /^(\d+):(\d+)\z/
        or die "the position in the relay log is damaged\n";
    my $name = quoted(($files->{$number} // die "the relay log was deleted\n") =~ s{.*/}{}r);
    query("change master to master_use_gtid = no, relay_log_file = $name, "
        . "relay_log_pos = $offset; start slave sql_thread");
    return $scan{scan_end};
}

# True if the relay log was deleted, as by STOP SLAVE and START SLAVE, and not fetched again.
sub is_relay_log_reset {
    my ($status) = @_;
    my $files = relay_files($status);
    return !%$files if !$files->{1};
    my $is_fetched = sub { $_[1] != $status->{server_id} };
    return !grep { each_event($_, $FIRST_EVENT, $is_fetched) } values %$files;
}

# Returns the paths by their numbers.
sub relay_files {
    my ($status) = @_;
    my ($stem) = $status->{Relay_Log_File} =~ /^(.+)\.\d+\z/ or return {};
    my $directory = $status->{relay_log} =~ s{[^/]*\z}{}r;
    $directory = data_file($directory) if $directory !~ m{^/};
    my $entries;
    as_owner(sub { opendir($entries, $directory) or die "cannot read $directory: $!\n" });
    return { map { /^\Q$stem\E\.(\d+)\z/ ? ($1 + 0, "$directory$_") : () } readdir $entries };
}

# Finds the first unapplied transaction and the last complete one. Places are NUMBER:OFFSET.
sub scan {
    my ($files, $scan) = @_;
    my ($from_number, $from_offset) = split /:/, $scan->{scan_next};
    my $until_ms = uptime_ms() + least($SCAN_S * 1000, left_ms() / 4);
    my $applied = all_up_to($scan->{scan_applied});
    my ($open, $is_standalone, $count);
    for my $number (sort { $a <=> $b } grep { $_ >= $from_number } keys %$files) {
        my $start = $number == $from_number ? $from_offset : $FIRST_EVENT;
        my $is_paused = each_event($files->{$number}, $start, sub {
            my ($type, $server, $offset, $body) = @_;
            die "an encrypted relay log cannot be recovered\n" if $type == $ENCRYPTION;
            if ($type == $GTID) {
                my ($sequence, $domain, $flags) = unpack 'Q< V C', $body;
                ($open, $is_standalone) = ("$domain-$server-$sequence", $flags & $STANDALONE);
                $scan->{scan_next} = "$number:$offset";
                return $count++ && uptime_ms() > $until_ms;
            }
            return 0 if !$open || !ends_transaction($type, $body, $is_standalone);
            $scan->{scan_first} //= $scan->{scan_next} if !contains($applied, $open);
            $scan->{scan_end} = position_of($scan->{scan_end}, $open);
            undef $open;
            return 0;
        });
        return 0 if $is_paused;
    }
    return 1;
}

sub ends_transaction {
    my ($type, $body, $is_standalone) = @_;
    return $type == $QUERY || $type == $COMPRESSED_QUERY if $is_standalone;
    return $type == $XID || $type == $XA_PREPARE if $type != $QUERY;
    my ($database_bytes, $variable_bytes) = unpack 'x8 C x2 v', $body;
    my $statement = substr $body, 13 + $variable_bytes + $database_bytes + 1;
    return $statement =~ /^(?:COMMIT|ROLLBACK)(?:.{4})?\z/s; # a checksum may follow
}

# Returns true as soon as `$visit` does. An event that a crash has cut off was never confirmed.
sub each_event {
    my ($path, $offset, $visit) = @_;
    my $file = open_owned($path) // die "cannot read $path\n";
    my $size = -s $file || 0;
    seek $file, $offset, 0;
    while ($offset + $HEADER_BYTES <= $size) {
        read($file, my $header, $HEADER_BYTES) or die "cannot read $path: $!\n";
        my ($type, $server, $bytes) = unpack 'x4 C V V', $header;
        last if $bytes < $HEADER_BYTES || $offset + $bytes > $size;
        read($file, my $body, $bytes - $HEADER_BYTES) // die "cannot read $path: $!\n";
        return 1 if $visit->($type, $server, $offset, $body);
        $offset += $bytes;
    }
    return 0;
}

1;
