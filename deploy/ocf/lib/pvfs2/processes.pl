# Finds the processes of a resource's PVFS2 server. Licence: Apache-2.0.
#
# The pid file is only a hint: a server may have been started without it, and two resources may
# share one. Nothing here opens a configuration file or the storage, whose disk may hang.
use strict;

my $NAME_LENGTH_MAX = 15; # of a program's name in /proc
my $KERNEL_THREAD = 0x0020_0000; # Linux: PF_KTHREAD
my $TWINS_MS = 2_000;
my $RESOLVE_MS = 2_000;
my $LOCKED_MS = 1_000;
my $PASSES_MAX = 4; # a busy node always has new processes
my %OPTION = (a => 'alias', p => 'pidfile');
my %DEFAULT = (port => '3334', HA_RSCTMP => '/run/resource-agents');

my $OWN = launch_of(\%ENV);
my $HOST_ALIAS = proc_text('sys/kernel/hostname') =~ s/[.\n].*//sr;
my ($twins, $own_addresses);

# Returns { pid, started } for each process of the server. A wrapper may add some.
sub server_processes {
    my %is_seen;
    # A server that daemonises during a pass has left its listed process for one that is not listed.
    for (1 .. $PASSES_MAX) {
        opendir(my $proc, '/proc') or die "/proc cannot be read: $!\n";
        my @pids = grep { /^\d+\z/ && !$is_seen{$_}++ } readdir $proc or last;
        my @processes = servers_among(recorded_pid(), @pids);
        return @processes if @processes;
    }
    return;
}

# Like server_processes, but examines only the process in the pid file.
sub recorded_process {
    my $pid = recorded_pid();
    return $pid eq '' ? () : servers_among($pid, $pid);
}

sub is_alive {
    my ($process) = @_;
    my $now = process_status($process->{pid}) // return 0;
    return $now->{started} eq $process->{started};
}

sub recorded_pid {
    return '' if !-f $OWN->{pidfile};
    open(my $file, '<', $OWN->{pidfile}) or return '';
    sysread($file, my $text, 32) or return '';
    return $text =~ /^\s*([1-9]\d*)\s*\z/a ? $1 : '';
}

sub servers_among {
    my ($recorded, @pids) = @_;
    my @processes = grep { is_in_our_network($_) } map { process_status($_) // () } @pids;
    read_memory('cmdline', @processes);
    @processes = grep { defined $_->{cmdline} || may_be_server($_, $recorded) } @processes;
    return grep { may_be_server($_, $recorded) } map { server_process($_, $recorded) } @processes;
}

# Any user can give a process the server's name and arguments, and so make a stop fail.
sub may_be_server {
    my ($process, $recorded) = @_;
    my ($user) = proc_text("$process->{task}/status") =~ /^Uid:\s+(\d+)/m;
    return ($user // $<) == $< || $process->{pid} eq $recorded || has_our_port($process);
}

# Judges a process whose arguments or environment cannot be read. Its name and sockets still can.
# Dies unless they decide, because a stop must neither leave our server nor signal a neighbour.
sub locked_process {
    my ($process, $recorded) = @_;
    my ($is_recorded, $has_port) = ($process->{pid} eq $recorded, scalar has_our_port($process));
    return $process if $is_recorded && $has_port;
    return if !$has_port && !has_server_name($process);
    return if !$has_port && !$is_recorded && @{ listeners_of($process->{task}) // [] };
    # A healthy process may hold its lock for a moment.
    $process->{locked_ms} //= uptime_ms();
    die "process $process->{pid} may be the server, but hangs and cannot be examined\n"
        if uptime_ms() - $process->{locked_ms} >= least($LOCKED_MS, left_ms());
    read_memory('cmdline', $process);
    return server_process($process, $recorded);
}

sub server_process {
    my ($process, $recorded) = @_;
    my $pid = $process->{pid};
    return locked_process($process, $recorded) if !defined $process->{cmdline};
    my @words = split /\0/, $process->{cmdline};
    # An exiting process has only a name, and may still have files open.
    return $pid eq $recorded && has_server_name($process) ? $process : () if !@words;
    my $command = parse_command(@words);
    my $is_server = has_server_name($process) || $command->{pidfile} eq $OWN->{pidfile};
    # An unknown program, such as `grep -a ALIAS fs.conf`, counts only if it has the server's port.
    $is_server ||= ($pid eq $recorded || names_our_server($command)) && has_our_port($process);
    return if !$is_server;
    read_memory('environ', $process);
    return locked_process($process, $recorded) if !defined $process->{environ};
    my %environment = map { /^([^=]+)=(.*)/s } split /\0/, $process->{environ};
    my $launch = launch_of(\%environment);
    return is_our_launch($launch, $command, $process) ? $process : () if is_by_agent($launch, $command);
    return is_our_command($command, $process, $environment{PWD} // '') ? $process : ();
}

# An administrator's shell may still have the variables with which they tried out the agent.
sub is_by_agent {
    my ($launch, $command) = @_;
    return 0 if $launch->{resource} eq '' || $launch->{fsconfig} eq '';
    return $command->{alias} eq $launch->{alias} || $command->{pidfile} ne '' || $launch->{alias} eq '';
}

# Judges a server that an agent has started. One mistyped parameter can make a resource resemble its
# neighbour, and a resource can be renamed, so two of its name, alias and address must match.
sub is_our_launch {
    my ($launch, $command, $process) = @_;
    my $is_same = sub { !grep { $launch->{$_} ne $OWN->{$_} } @_ };
    # Several nodes may share a machine. Each has its own state directory.
    my $is_other_node = $launch->{node} ne '' && $OWN->{node} ne '' && !$is_same->('node');
    return 0 if $is_other_node && !$is_same->('state') && $command->{pidfile} ne $OWN->{pidfile};
    my $has_alias = $is_same->(qw(alias serverconfig fsconfig));
    my $has_address = $is_same->(qw(ip port));
    # Someone who calls the agent by hand may spell the address and the files differently.
    return 1 if $is_same->('resource') && has_our_alias($command) && has_our_port($process);
    return $has_alias || $has_address if $is_same->(qw(resource state));
    return $has_alias && $has_address && !is_twin($launch->{resource});
}

# True if the cluster has another PVFS2 resource of this name. Without an answer the name
# counts as a previous one of ours, so that no stop leaves the server running.
sub is_twin {
    my ($resource) = @_;
    return 0 if !$ENV{QUORATE_ATTRIBUTES};
    $twins //= do {
        my ($code, $text) = in_child(least($TWINS_MS, left_ms() / 4), sub {
            require(__FILE__ =~ s{[^/]*\z}{request.pl}r);
            my ($kind, @names) = request('twins');
            print "$_\n" for $kind eq 'ok' ? @names : ();
            return 0;
        });
        [($code // 1) == 0 ? split /\n/, $text : ()];
    };
    return grep { $_ eq $resource } @$twins;
}

# Judges a server that was started by hand. Another file system may use the same alias.
sub is_our_command {
    my ($command, $process, $directory) = @_;
    # A wrapper that clears the environment may also choose the alias.
    return $command->{pidfile} eq $OWN->{pidfile} && $OWN->{alias} eq '' && has_our_port($process)
        if !has_our_alias($command);
    # The server has left the directory in which it was started. sudo does not pass its name on.
    my $file = $command->{file} =~ m{^/} || $directory eq '' ? $command->{file} : "$directory/$command->{file}";
    return 1 if ($file =~ m{^/} && plain_path($file) eq own_file()) || has_our_port($process);
    return 0 if base_of($file) ne base_of(own_file());
    # It may be starting or ending, or `ip` may be mistyped.
    my @ports = map { $_->{port} } @{ listeners_of($process->{task}) // [] };
    return !@ports || ($file !~ m{^/} && grep { $_ eq $OWN->{port} } @ports);
}

sub names_our_server {
    my ($command) = @_;
    return 0 if !has_our_alias($command);
    return $command->{alias} ne '' || base_of($command->{file}) eq base_of(own_file());
}

sub own_file {
    return $OWN->{serverconfig} || $OWN->{fsconfig};
}

# Without an alias or a file of its own, pvfs2-server takes the short host name.
sub has_our_alias {
    my ($command) = @_;
    return base_of($command->{file}) eq base_of($OWN->{serverconfig})
        if $OWN->{alias} eq '' && $OWN->{serverconfig} ne '';
    my ($given, $own) = map { $_->{alias} eq '' ? $HOST_ALIAS : $_->{alias} } $command, $OWN;
    return $given eq $own;
}

sub has_our_port {
    my ($process) = @_;
    return grep { $_->{port} eq $OWN->{port} && (is_wildcard($_) || is_our_address($_->{address})) }
        @{ listeners_of($process->{task}) // [] };
}

# A stop must not depend on a name server, so a host name that is not resolved matches any address.
sub is_our_address {
    my ($address) = @_;
    $own_addresses //= [addresses_of($OWN->{ip}, least($RESOLVE_MS, left_ms() / 4))];
    return !@$own_addresses || grep { $_ eq $address } @$own_addresses;
}

sub has_server_name {
    my ($process) = @_;
    return $process->{name} eq substr(base_of($OWN->{daemon}), 0, $NAME_LENGTH_MAX)
        || $process->{name} =~ /^pvfs2-server/;
}

sub is_in_our_network {
    my ($process) = @_;
    my $network = readlink("/proc/$process->{task}/ns/net") // return 1;
    return $network eq readlink '/proc/self/ns/net';
}

# Returns the resource that an agent's environment describes. A daemon inherits that environment.
sub launch_of {
    my ($environment) = @_;
    my %launch = map { $_ => $environment->{"OCF_RESKEY_$_"} // '' } qw(alias ip port pidfile daemon);
    $launch{$_} = plain_path($environment->{"OCF_RESKEY_$_"} // '') for qw(fsconfig serverconfig);
    $launch{port} ||= $DEFAULT{port};
    $launch{resource} = $environment->{OCF_RESOURCE_INSTANCE} // '';
    $launch{state} = $environment->{HA_RSCTMP} || $DEFAULT{HA_RSCTMP};
    $launch{node} = lc($environment->{OCF_RESKEY_CRM_meta_on_node} // '');
    return \%launch;
}

# Reads the alias, the pid file and the last configuration file as getopt_long(3) does.
sub parse_command {
    my (undef, @words) = @_;
    my %command = (alias => '', pidfile => '', file => '');
    while (defined(my $word = shift @words)) {
        my ($letter, $value) = $word =~ /^-[defr]*([ap])(.+)?\z/s;
        if (my ($name, $attached) = $word =~ /^--(\w+)(?:=(.*))?\z/s) {
            my $is_known = grep { index($_, $name) == 0 } qw(alias pidfile);
            ($letter, $value) = (substr($name, 0, 1), $attached) if $is_known;
        }
        $command{$OPTION{$letter}} = $value // shift(@words) // '' if defined $letter;
        $command{file} = plain_path($word) if $word !~ /^-/;
    }
    return \%command;
}

# Returns undef if the process has ended, or is the kernel's. `task` is the directory in /proc of a
# thread that still runs. Source: proc(5), /proc/pid/stat.
sub process_status {
    my ($pid) = @_;
    my ($name, $rest) = proc_text("$pid/stat") =~ /^\d+ \((.*)\) (.*)/s or return undef;
    my ($state, $flags, $threads, $started) = (split ' ', $rest, 21)[0, 6, 17, 19];
    return undef if $flags & $KERNEL_THREAD;
    # A zombie has ended, unless another of its threads remains, such as one stuck in a write.
    return undef if $state =~ /[ZX]/ && $threads <= 1;
    my $task = $pid;
    if ($state eq 'Z' && opendir(my $tasks, "/proc/$pid/task")) {
        my ($thread) = grep { /^\d+\z/ && $_ ne $pid } readdir $tasks;
        $task = "$pid/task/$thread" if defined $thread;
    }
    return { pid => $pid, name => $name, started => $started, task => $task };
}

sub proc_text {
    my ($path) = @_;
    open(my $file, '<', "/proc/$path") or return '';
    local $/;
    return <$file> // '';
}

sub plain_path {
    my ($path) = @_;
    return $path =~ s{/(?:\.?/)+}{/}gr;
}

sub base_of {
    my ($path) = @_;
    return $path =~ s{.*/}{}sr;
}

1;
