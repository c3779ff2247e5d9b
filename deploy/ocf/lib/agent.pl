# Shared framework for the resource agents written in Perl. Licence: Apache-2.0.
#
# Follows the OCF Resource Agent API 1.1. Needs only Debian's Essential package perl-base, and loads
# no modules, because agent startup time delays a failover.
#
# An agent describes itself in one hash, and calls `serve` with it:
#   name, version, short, long    texts of its meta-data
#   parameters                    [{ name, short, long, type => 'string'|'integer'|'boolean',
#                                    default, required, unique }]
#   actions                       [{ name, timeout, interval, depth, role, run => sub { ... } }]
# `run` returns the exit code, or exits early with `finish`. An action with several depths has one
# entry per depth; the first entry is run. The meta-data omits an action with `unlisted => 1`.
use strict;
$^W = 1; # like `use warnings`, which takes longer to load than the agent

our ($OCF_SUCCESS, $OCF_ERR_GENERIC, $OCF_ERR_ARGS, $OCF_ERR_UNIMPLEMENTED) = (0, 1, 2, 3);
our ($OCF_ERR_PERM, $OCF_ERR_INSTALLED, $OCF_ERR_CONFIGURED, $OCF_NOT_RUNNING) = (4, 5, 6, 7);
# Specific to Quorate: a stop has failed, and the resource is blocked instead of its node fenced.
our $OCF_STOP_BLOCKED = 201;
# Specific to Quorate: a probe cannot tell whether the resource runs. `on-fail` does not apply.
our $OCF_POSSIBLY_RUNNING = 202;
# Specific to Quorate: a start has changed nothing, because it was not granted the disk it found.
our $OCF_OTHER_DISK = 203;

my $WNOHANG = 1;
our $OUTPUT_MAX = 65_536;
my $LOOK_MS = 20;
my $TIMEOUT_MS_DEFAULT = 20_000;
# Time reserved from the action's timeout, to report a failure before the executor kills the agent.
my $ANSWER_MS = 500;
my $LEFT_MS_MIN = 100;

my $started_ms = uptime_ms();
my %default;

# Performs the action named in @ARGV. Does not return.
sub serve {
    my ($agent) = @_;
    $default{$_->{name}} = $_->{default} // '' for @{ $agent->{parameters} };
    my $wanted = $ARGV[0] // '';
    if ($wanted eq 'meta-data') {
        print meta_data($agent);
        exit $OCF_SUCCESS;
    }
    my $usage = usage($agent);
    if ($wanted eq 'usage' || $wanted eq 'help') {
        print $usage;
        exit $OCF_SUCCESS;
    }
    my ($action) = grep { $_->{name} eq $wanted } @{ $agent->{actions} };
    if (!$action) {
        print STDERR $usage;
        exit $OCF_ERR_UNIMPLEMENTED;
    }
    # Catch `die`, which would exit with errno, and that could equal $OCF_NOT_RUNNING.
    my $code = eval { $action->{run}->() } // finish($OCF_ERR_GENERIC, "the agent failed: $@");
    exit $code;
}

# Returns a parameter, or its default if it is unset or empty.
sub parameter {
    my ($name) = @_;
    my $value = $ENV{"OCF_RESKEY_$name"} // '';
    return $value if $value ne '';
    return $default{$name} // die "this agent has no parameter $name\n";
}

# Returns a meta attribute from the cluster manager, such as timeout, interval, clone or on_node.
sub manager_says {
    my ($name) = @_;
    return $ENV{"OCF_RESKEY_CRM_meta_$name"} // '';
}

sub is_true {
    my ($text) = @_;
    return $text =~ /^(?:yes|true|1|ja|on)\z/i;
}

# Exits with $code. `quorate status` shows the reason. $cause is optional; see report_cause.
sub finish {
    my ($code, $reason, $cause) = @_;
    report_cause($cause) if defined $cause;
    print STDERR "ocf-exit-reason:$reason\n" if defined $reason;
    exit $code;
}

# Tells the cluster why a start or promotion fails, which limits its retries: 'refusal' if a person
# must act, 'timeout' if time has run out, or 'disk' if a disk is absent or unreadable.
sub report_cause {
    my ($cause) = @_;
    syswrite STDOUT, "quorate-failure: $cause\n";
}

sub log_line {
    my ($text) = @_;
    my ($name) = $0 =~ m{([^/]+)\z};
    print STDERR "$name(" . ($ENV{OCF_RESOURCE_INSTANCE} // '?') . "): $text\n";
}

# Returns the milliseconds since boot, which clock changes do not affect.
sub uptime_ms {
    open(my $file, '<', '/proc/uptime') or return time() * 1000;
    my ($seconds) = split ' ', <$file>;
    return int($seconds * 1000);
}

# Returns the time left before this action's timeout.
sub left_ms {
    my $given_ms = manager_says('timeout');
    $given_ms = $TIMEOUT_MS_DEFAULT if $given_ms !~ /^\d+\z/;
    my $left_ms = $started_ms + $given_ms - $ANSWER_MS - uptime_ms();
    return $left_ms > $LEFT_MS_MIN ? $left_ms : $LEFT_MS_MIN;
}

sub pause_ms {
    my ($milliseconds) = @_;
    select(undef, undef, undef, $milliseconds / 1000);
}

# Runs a program without a shell, and returns its exit code and output. The code is 128 + n after
# signal n, 127 if the program cannot be run, and undef on timeout. After a timeout the program is
# killed but not waited for, since it may be stuck in the kernel until its device responds.
sub run_program {
    my ($limit_ms, @words) = @_;
    return in_child($limit_ms, sub { become(@words) });
}

# Replaces the current child process with a program (exec).
sub become {
    my (@words) = @_;
    local $^W = 0; # the error is printed below
    exec { $words[0] } @words;
    print STDERR "$words[0]: $!\n";
    return 127;
}

# Runs a sub in a child process, like `run_program`. The sub's return value is the exit code.
# The optional sub $is_cancelled is polled, and ends the wait like a timeout.
sub in_child {
    my ($limit_ms, $code, $is_cancelled) = @_;
    my $until_ms = uptime_ms() + $limit_ms;
    pipe(my $out, my $in) or finish($OCF_ERR_GENERIC, "no pipe can be made: $!");
    my $pid = fork() // finish($OCF_ERR_GENERIC, "no process can be started: $!");
    if ($pid == 0) {
        setpgrp(0, 0);
        close $out;
        open(STDIN, '<', '/dev/null');
        open(STDOUT, '>&', $in);
        open(STDERR, '>&', $in);
        close $in;
        exit $code->();
    }
    close $in;
    my $text = '';
    while ((my $left_ms = $until_ms - uptime_ms()) > 0) {
        # Wait for the child to exit, not for EOF: a daemon that it started may keep the pipe open.
        my $more = read_more($out, \$text, least($left_ms, $LOOK_MS));
        next if $more;
        if (waitpid($pid, $WNOHANG) == $pid) {
            my $code = exit_code($?);
            1 while read_more($out, \$text, 0);
            return ($code, $text);
        }
        last if $is_cancelled && $is_cancelled->();
        pause_ms(1) if defined $more;
    }
    kill 'KILL', -$pid;
    return (undef, $text);
}

# Returns the number of bytes read, 0 at EOF, or undef on timeout.
sub read_more {
    my ($out, $text, $wait_ms) = @_;
    my $wait = '';
    vec($wait, fileno($out), 1) = 1;
    return undef if select($wait, undef, undef, $wait_ms / 1000) <= 0;
    my $count = sysread($out, my $part, 4096) // 0;
    $$text .= $part if $count > 0 && length $$text < $OUTPUT_MAX;
    return $count;
}

sub least {
    my ($one, $other) = @_;
    return $one < $other ? $one : $other;
}

sub exit_code {
    my ($status) = @_;
    return $status & 127 ? 128 + ($status & 127) : $status >> 8;
}

sub usage {
    my ($agent) = @_;
    my %seen;
    my @names = grep { !$seen{$_}++ } map { $_->{name} } @{ $agent->{actions} };
    return "usage: $0 {" . join('|', @names, 'meta-data') . "}\n"
        . "Parameters come as OCF_RESKEY_NAME in the environment; meta-data lists them.\n";
}

sub meta_data {
    my ($agent) = @_;
    my @lines = (
        '<?xml version="1.0"?>',
        '<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">',
        "<resource-agent name=\"$agent->{name}\" version=\"$agent->{version}\">",
        '<version>1.0</version>',
        descriptions($agent),
        '<parameters>',
    );
    for my $each (@{ $agent->{parameters} }) {
        my ($unique, $required) = map { $each->{$_} ? 1 : 0 } qw(unique required);
        my $default = defined $each->{default} ? ' default="' . escape($each->{default}) . '"' : '';
        push @lines,
            "<parameter name=\"$each->{name}\" unique=\"$unique\" required=\"$required\">",
            descriptions($each),
            "<content type=\"$each->{type}\"$default/>",
            '</parameter>';
    }
    push @lines, '</parameters>', '<actions>';
    for my $action (@{ $agent->{actions} }, { name => 'meta-data', timeout => '5s' }) {
        next if $action->{unlisted};
        my @known = grep { defined $action->{$_} } qw(name timeout interval depth role);
        push @lines, '<action ' . join(' ', map { "$_=\"$action->{$_}\"" } @known) . '/>';
    }
    return join("\n", @lines, '</actions>', '</resource-agent>', '');
}

sub descriptions {
    my ($of) = @_;
    return '<longdesc lang="en">' . escape($of->{long} // $of->{short}) . '</longdesc>',
        '<shortdesc lang="en">' . escape($of->{short}) . '</shortdesc>';
}

sub escape {
    my ($text) = @_;
    my %entity = ('&' => '&amp;', '<' => '&lt;', '>' => '&gt;', '"' => '&quot;');
    return $text =~ s/([&<>"])/$entity{$1}/gr;
}

1;
