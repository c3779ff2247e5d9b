# Finds, starts and stops the MariaDB server process. Licence: Apache-2.0.
use strict;

my $POLL_MS = 100;
my $ANSWER_MS = 2_000;
my $WNOHANG = 1;
my $NAME_LENGTH_MAX = 15; # of a program's name in /proc

# The server is recognized by its working directory, because it has no pid file during recovery.
sub server_pid {
    my $datadir = file_id(parameter('datadir'));
    my ($listed) = owned_text(parameter('pid')) =~ /^(\d+)/;
    my $is_server = sub { is_server_name(file_text("/proc/$_[0]/comm") =~ s/\n\z//r) };
    return $listed if $listed && $is_server->($listed) && has_our_pid_file($listed);
    opendir(my $proc, '/proc') or die "cannot read /proc: $!\n";
    my @servers = grep { /^\d+\z/ && $is_server->($_) } readdir $proc;
    my ($pid) = grep { $datadir ne '' && file_id("/proc/$_/cwd") eq $datadir } @servers;
    return $pid;
}

# A dump, an exporter or the wrapper mariadbd-safe may run in the data directory too.
sub is_server_name {
    my ($name) = @_;
    return 0 if $name !~ /^(?:mariadbd|mysqld)(?![-_]safe)/;
    return $name =~ /^(?:mariadbd|mysqld)(?:-debug|-?[\d.]+)?\z/
        || $name eq substr(parameter('binary') =~ s{.*/}{}r, 0, $NAME_LENGTH_MAX);
}

sub has_our_pid_file {
    my ($pid) = @_;
    return index(file_text("/proc/$pid/cmdline"), '--pid-file=' . parameter('pid') . "\0") >= 0;
}

sub is_recovering {
    return 0 if -s parameter('pid') || !has_our_pid_file(server_pid() // return 0);
    return !eval { query('do 1', limit_ms => $ANSWER_MS) };
}

# Identifies one run of the server.
sub incarnation {
    my $pid = server_pid() // die "MariaDB is not running\n";
    my ($boot) = file_text('/proc/sys/kernel/random/boot_id') =~ /(\S+)/;
    return join '/', $boot, $pid, (process_fields($pid))[19];
}

# Returns false if the server exits. A long crash recovery continues after the return.
sub start_server {
    my (@flags) = @_;
    prepare_files();
    remove_files(parameter('pid'));
    my @command = (
        parameter('binary'), '--defaults-file=' . parameter('config'),
        '--pid-file=' . parameter('pid'), '--log-error=' . parameter('log'),
        map({ "--$_=" . parameter($_) } qw(socket datadir user)),
    );
    # As for ocf:heartbeat:mariadb, additional_parameters has the syntax of the shell
    my $script = join ' ', 'exec "$@"', parameter('additional_parameters') =~ tr/\n/ /r, @flags;
    my $child = detach(sub {
        delete @ENV{ grep { /^OCF_RESKEY_(?!CRM_meta_on_node)/ } keys %ENV };
        become('setsid', 'sh', '-c', $script, 'sh', @command);
    });
    my $reserve_ms = left_ms() / 3;
    until (-s parameter('pid') && eval { query('do 1') }) {
        die account_of() . "_user cannot log in: $@" if $@ =~ /^ERROR (?:1045|1698) /;
        return 0 if waitpid($child, $WNOHANG) == $child;
        last if left_ms() < $reserve_ms && is_recovering();
        die 'MariaDB does not answer: see ' . parameter('log') . "\n" if left_ms() <= $POLL_MS;
        pause_ms($POLL_MS);
    }
    return 1;
}

sub prepare_files {
    my @owner = ('-o', parameter('user'), '-g', parameter('group'));
    for my $directory (map { parameter($_) =~ s{/[^/]*\z}{}r } qw(pid socket log)) {
        create_with($directory, 'install', '-d', @owner, $directory) if !-d $directory;
    }
    my $log = parameter('log');
    create_with($log, 'install', '-m', '640', @owner, '/dev/null', $log) if !-e $log;
    return if -d data_file('mysql') || !is_true(parameter('enable_creation'));
    my @places = map { "--$_=" . parameter($_) } qw(datadir user);
    my $config = '--defaults-file=' . parameter('config');
    create_with(data_file('mysql'), 'mariadb-install-db', $config, @places);
}

# Kills a server that is too slow: its logs are durable, and a failed stop would fence the node.
sub stop_server {
    my ($signal) = @_;
    my $pid = server_pid() // return;
    my $parent = (process_fields($pid))[1] // 1;
    kill 'KILL', $parent if file_text("/proc/$parent/comm") =~ /^(?:mariadbd-|mysqld_)safe/;
    kill $signal, $pid;
    my $kill_ms = left_ms() / 3;
    while (is_alive($pid)) {
        kill 'KILL', $pid if left_ms() <= $kill_ms;
        die "MariaDB (pid $pid) does not exit\n" if left_ms() <= $POLL_MS;
        pause_ms($POLL_MS);
    }
    remove_files(parameter('pid'));
}

# Runs a sub in a child that outlives the agent, and returns its pid.
sub detach {
    my ($code) = @_;
    my $pid = fork() // die "no process can be started: $!\n";
    return $pid if $pid != 0;
    chdir '/';
    open(STDIN, '<', '/dev/null');
    open(STDOUT, '>', '/dev/null');
    open(STDERR, '>', '/dev/null');
    exit $code->();
}

# The main thread is a zombie before the other threads have released the files.
sub is_alive {
    my ($state, $threads) = (process_fields(@_))[0, 17];
    return defined $state && ($state ne 'Z' || $threads > 1);
}

# Returns the fields of /proc/PID/stat that follow the name.
sub process_fields {
    my ($pid) = @_;
    return split ' ', file_text("/proc/$pid/stat") =~ s/.*\) //sr;
}

sub data_file {
    my ($name) = @_;
    return parameter('datadir') . "/$name";
}

sub file_id {
    my ($path) = @_;
    return join ':', (stat $path)[0, 1];
}

# Only for the kernel's files: see owned_text.
sub file_text {
    my ($path) = @_;
    open(my $file, '<', $path) or return '';
    local $/;
    return <$file> // '';
}

1;
