# Replaces the data of a copy that cannot follow with a dump of the primary, after saving the old
# data. This runs in the background, because it can outlast any timeout. Licence: Apache-2.0.
use strict;
use Fcntl qw(:flock);

our @CLIENT_FLAGS;
my $ATTEMPTS_MAX = 5;
my $EACCES = 13;
my $JOB_S = 48 * 3600;
my $SYSTEM_SCHEMAS = "'mysql', 'information_schema', 'performance_schema', 'sys'";
# The tables of the schema mysql that replicated statements change
my @SYSTEM_TABLES = qw(global_priv db tables_priv columns_priv procs_priv proxies_priv
    roles_mapping proc event func servers);
my @DUMP_FLAGS = qw(--single-transaction --hex-blob --max-allowed-packet=1G --loose-dump-history);

# A fresh copy makes a wrong promotion final, so a diverged copy needs a proven one, or a request.
# Returns true if the copy has begun.
sub reclone {
    my ($record, $host, %why) = @_;
    my ($server, $attempts) = split /#/, copy_state()->{reclones} // '';
    $attempts = 0 if ($server // '') ne incarnation() . $host;
    if ($why{is_diverged} && $record->{unproven}) {
        publish_replica($record, diverged => 1);
        die "it may have commits that the primary lacks, so its data is not replaced\n";
    }
    die 'copying the primary failed: see ' . data_file('quorate-reclone.log') . "\n"
        if $attempts >= $ATTEMPTS_MAX;
    return 0 if !take_turn($record, $attempts);
    stop_replication();
    my $state = copy_state();
    save_state(
        floor => $state->{relay} ? position_of(history_at($host)) : $state->{floor},
        relay => undef, linked => undef, followed => 0,
        reclones => incarnation() . "$host#" . ($attempts + 1),
    );
    query('reset slave all; set global rpl_semi_sync_master_enabled = 0');
    log_line("this copy cannot follow $host: replacing its data");
    # The job inherits the lock. The first line of the log is its process group
    my $log = create_file(data_file('quorate-reclone.log'));
    flock $log, LOCK_EX;
    detach(sub {
        setpgrp(0, 0);
        syswrite $log, "$$\n";
        open(STDERR, '>&', $log);
        $SIG{ALRM} = sub { kill 'KILL', -$$ };
        alarm $JOB_S;
        $ENV{OCF_RESKEY_CRM_meta_timeout} = $JOB_S * 1000;
        print STDERR eval { replace_data($host) } ? "copied the data of $host\n" : $@;
        remove_files(map { data_file("quorate-$_.sql") } qw(data accounts old));
        return 0;
    });
    return 1;
}

# One copy is replaced at a time, and the one with the fewest attempts comes first. Of two that
# claim the turn together, at least one sees the other's claim.
sub take_turn {
    my ($record, $attempts) = @_;
    my $is_ahead = sub {
        my ($name, $copy) = @_;
        return $copy->{copying} || (defined $copy->{attempts}
            && ($copy->{attempts} <=> $attempts || $name cmp local_node()) < 0);
    };
    my $must_wait = sub {
        my $copies = read_copies();
        return grep { $_ ne local_node() && $is_ahead->($_, $copies->{$_}) } keys %$copies;
    };
    if (!$must_wait->()) {
        publish_replica($record, copying => 1);
        return 1 if read_record('--latest')->{generation} == $record->{generation}
            && read_copies()->{ local_node() }{copying} && !$must_wait->();
    }
    log_line('this copy waits while another is replaced');
    publish_replica($record, copying => undef, attempts => $attempts);
    return 0;
}

sub is_copy_requested {
    return -e data_file('quorate-recopy');
}

sub is_recloning {
    my $log = open_owned(data_file('quorate-reclone.log')) // return 0;
    return !flock $log, LOCK_SH | LOCK_NB;
}

sub stop_recloning {
    return if !is_recloning();
    my ($group) = owned_text(data_file('quorate-reclone.log')) =~ /^([1-9]\d*)$/m;
    kill 'KILL', -$group if $group && is_reclone_job($group);
}

# The server's account can write any number into the log, so the kernel must confirm it.
sub is_reclone_job {
    my ($pid) = @_;
    my ($user) = file_text("/proc/$pid/status") =~ /^Uid:\s+(\d+)/m or return 0;
    my ($its_program, $own_program) = map { file_text("/proc/$_/cmdline") =~ s/\0.*//sr } $pid, $$;
    return 0 if $user != $< || $its_program ne $own_program
        || file_text("/proc/$pid/comm") ne file_text('/proc/self/comm');
    # Without CAP_SYS_PTRACE, its descriptors cannot be examined
    return $! == $EACCES if !stat "/proc/$pid/fd/2";
    return file_id("/proc/$pid/fd/2") eq file_id(data_file('quorate-reclone.log'));
}

sub is_half_loaded {
    return -e data_file('quorate-incomplete') ? 1 : 0;
}

sub replace_data {
    my ($host) = @_;
    my $position = dump_primary($host);
    if (!is_half_loaded()) {
        dump_to('old', undef, '--all-databases');
        my $kept = data_file('quorate-lost-' . time() . '.sql');
        rename_file(data_file('quorate-old.sql'), $kept);
        sync_files($kept);
        write_durably('quorate-incomplete', '');
    }
    my $unlogged = 'set sql_log_bin = 0, foreign_key_checks = 0';
    query("set names utf8mb4; $unlogged; drop database `" . s/`/``/gr . '`') for databases();
    load('data');
    # The agent must still be able to log in if the job is interrupted here
    my $kept_users = join ', ', "'mariadb.sys'",
        map { quoted($_) } grep { $_ ne '' }
        map { parameter("${_}_user") } qw(replication test admin);
    query(join '; ', $unlogged, map {
        "delete from mysql.$_" . (/priv\z|^db\z|^roles/ ? " where user not in ($kept_users)" : '')
    } @SYSTEM_TABLES);
    load('accounts');
    query("$unlogged; update mysql.event set status = 'SLAVESIDE_DISABLED' "
        . "where status = 'ENABLED'; flush privileges; reset master; "
        . "set global gtid_binlog_state = '$position'; set global gtid_slave_pos = '$position'");
    sync_files('--file-system', parameter('datadir'));
    return remove_files(map { data_file("quorate-$_") } qw(recopy incomplete));
}

# Returns the position of the dump. Only InnoDB has snapshots, so all else must not change.
sub dump_primary {
    my ($host) = @_;
    my $other = query("select concat(table_schema, '.', table_name) as name from "
        . "information_schema.tables where table_schema not in ($SYSTEM_SCHEMAS) "
        . "and engine <> 'InnoDB' limit 1", host => $host)->{name};
    die "$other does not use InnoDB: restore a backup of the primary here\n" if defined $other;
    my $before = definitions_at($host);
    my @databases = databases(host => $host);
    my @content = @databases ? ('--databases', '--', @databases) : qw(-d -t mysql db);
    dump_to('data', $host, '--master-data=2', '--gtid', @content);
    my @rows_only = qw(--no-create-info --replace --complete-insert --loose-dump-history=0);
    dump_to('accounts', $host, @rows_only, 'mysql', @SYSTEM_TABLES);
    die "definitions or accounts changed during the dump\n" if definitions_at($host) ne $before;
    my $marker = '^-- SET GLOBAL gtid_slave_pos=';
    my $dump = data_file('quorate-data.sql');
    return position_of(as_owner(sub { must_run('grep', '-a', $marker, $dump) }));
}

# Returns a number that every statement on definitions or accounts changes.
sub definitions_at {
    my ($host) = @_;
    return query('select sum(variable_value) as total from information_schema.global_status '
        . "where variable_name rlike '^COM_(CREATE|ALTER|DROP|RENAME|GRANT|REVOKE)' "
        . "and variable_name not like '%TEMPORARY%'", host => $host)->{total};
}

sub databases {
    my $found = query('select group_concat(hex(schema_name)) as names from '
        . "information_schema.schemata where schema_name not in ($SYSTEM_SCHEMAS) "
        . "and schema_name not like '#mysql50#%'", @_);
    return map { pack 'H*', $_ } $found->{names} =~ /[0-9A-F]+/g;
}

# Without a host, this dumps the local server.
sub dump_to {
    my ($name, $host, @arguments) = @_;
    local $ENV{MYSQL_PWD} = password_of(host => $host);
    my $program = parameter('client_binary') =~ s{[^/]*\z}{mariadb-dump}r;
    open(STDOUT, '>&', create_file(data_file("quorate-$name.sql"))) or die "no output: $!\n";
    my $status = system { $program } $program, login(host => $host), @DUMP_FLAGS, @arguments;
    open(STDOUT, '>', '/dev/null');
    die "$program failed\n" if $status != 0;
}

sub load {
    my ($name) = @_;
    local $ENV{MYSQL_PWD} = password_of();
    my @flags = (@CLIENT_FLAGS, '--max-allowed-packet=1G', '--init-command=set sql_log_bin = 0');
    my $dump = open_owned(data_file("quorate-$name.sql")) // die "cannot read the dump\n";
    open(STDIN, '<&', $dump) or die "cannot read the dump: $!\n";
    system(parameter('client_binary'), login(), @flags, 'mysql') == 0
        or die "loading the dump failed\n";
}

1;
