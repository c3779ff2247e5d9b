# Queries MariaDB. Statements and passwords never appear on a command line. Licence: Apache-2.0.
use strict;

our $OUTPUT_MAX;
my $ANSWER_BYTES_MAX = 16 << 20;
my $PEER_CONNECT_S = 2;
my $PEER_MS = 5_000;
# The part of an action's timeout that a query leaves for handling its failure
my $RESERVE_MS = 3_000;
# Keeps the client, which runs as root, from running shell commands and from sending local files
our @CLIENT_FLAGS = qw(--binary-mode --local-infile=0);
my %ENTITY = (lt => '<', gt => '>', amp => '&', quot => '"');
my $HISTORY = 'select @@gtid_binlog_state as logged, @@gtid_slave_pos as replayed';

# Returns the arguments that log a client in, locally unless there is a host. --ssl uses TLS if the
# server offers it.
sub login {
    my (%options) = @_;
    my $port = parameter('replication_port');
    my @place = defined $options{host}
        ? ('--protocol=tcp', '--ssl', "--host=$options{host}", "--port=$port")
        : ('--socket=' . parameter('socket'));
    return ('--no-defaults', @place, '--user=' . parameter(account_of(%options) . '_user'));
}

# Returns the prefix of the parameters with the user and the password.
sub account_of {
    my (%options) = @_;
    return $options{account}
        // (defined $options{host} || parameter('admin_user') eq '' ? 'replication' : 'admin');
}

sub password_of {
    return parameter(account_of(@_) . '_passwd');
}

# Returns the columns of all results by name, or dies. Options: host, account, limit_ms.
sub query {
    return { query_fields(@_) };
}

# Returns the name and the value of each field, in order. In the client's other formats, an error
# that quotes an application's statement could pass for further fields.
sub query_fields {
    my @found = query_xml(@_) =~ m{<field name="(\w+)"(?: xsi:nil="true" /|>([^<]*)</field)>}g;
    return map { defined($_) ? s/&(lt|gt|amp|quot);/$ENTITY{$1}/gr : 'NULL' } @found;
}

sub query_xml {
    my ($statements, %options) = @_;
    my $left_ms = left_ms() - least($RESERVE_MS, left_ms() / 2);
    my @flags = (@CLIENT_FLAGS, '--xml', $options{host} ? "--connect-timeout=$PEER_CONNECT_S" : ());
    local $ENV{MYSQL_PWD} = password_of(%options);
    local $OUTPUT_MAX = $ANSWER_BYTES_MAX;
    my ($code, $text) = in_child(least($left_ms, $options{limit_ms} // $left_ms), sub {
        pipe(my $out, my $in) or return 1;
        print $in "set sql_mode = '', max_statement_time = 0; $statements";
        close $in;
        open(STDIN, '<&', $out);
        become(parameter('client_binary'), login(%options), @flags);
    });
    die "MariaDB did not answer in time\n" if !defined $code;
    # The other lines repeat the statement, which may contain the password
    die(($text =~ /^(ERROR .*)/m ? $1 : "the client exited with $code") . "\n") if $code != 0;
    die "MariaDB's answer is too long\n" if length $text >= $ANSWER_BYTES_MAX;
    return $text;
}

# True for the errors about too many connections, in all or of one account.
sub is_full {
    my ($error) = @_;
    return scalar($error =~ /^ERROR (?:1040|1203|1226) / || $error =~ /^ERROR 2002 .* 1040 - /);
}

sub quoted {
    my ($text) = @_;
    return "'" . $text =~ s/(['\\])/\\$1/gr . "'";
}

# Returns the columns of SHOW SLAVE STATUS, which are empty without a source, and some variables.
sub server_status {
    my $status = query("show slave status; $HISTORY, "
        . '@@read_only as read_only, @@server_id as server_id, @@relay_log as relay_log');
    $status->{$_} //= '' for qw(Master_Host Using_Gtid Gtid_IO_Pos Last_IO_Error Relay_Log_File);
    return {
        %$status,
        applied => history_of(@$status{qw(logged replayed)}),
        is_writable => scalar($status->{read_only} =~ /^(?:0|OFF)\z/),
        has_receiver => ($status->{Slave_IO_Running} // 'No') ne 'No',
        is_connected => ($status->{Slave_IO_Running} // 'No') eq 'Yes',
        has_applier => ($status->{Slave_SQL_Running} // 'No') eq 'Yes',
    };
}

sub is_writable {
    my $found = query('select @@read_only as read_only', limit_ms => $PEER_MS, @_);
    return scalar($found->{read_only} =~ /^(?:0|OFF)\z/);
}

sub offers_tls {
    my ($host) = @_;
    my $found = query('select @@have_ssl as tls', host => $host, limit_ms => $PEER_MS);
    return $found->{tls} eq 'YES' ? 1 : 0;
}

sub history_at {
    my ($host) = @_;
    my $found = query($HISTORY, host => $host, limit_ms => $PEER_MS);
    return history_of(@$found{qw(logged replayed)});
}

# Returns the ids of the other threads that match a condition on the process list.
sub threads {
    my ($condition) = @_;
    my $found = query('select group_concat(id) as ids from information_schema.processlist '
        . "where id <> connection_id() and $condition");
    return $found->{ids} =~ /\d+/g;
}

sub kill_threads {
    my (@ids) = @_;
    while (my @some = splice @ids, 0, 200) {
        my $kills = join ' ', map { "kill connection $_;" } @some;
        # 1094: the thread has ended meanwhile
        query("\ndelimiter //\n"
            . "begin not atomic declare continue handler for 1094 begin end; $kills end //");
    }
}

1;
