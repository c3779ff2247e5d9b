# A virsh shell on the target of a migration. Its keepalive notices a dead target, which the
# migration itself does not, and it resumes the guest without a new login. Licence: Apache-2.0.
use strict;

my $CONNECT_MS = 20_000;
my @KEEPALIVE = qw(--keepalive-interval 2 --keepalive-count 5);
my $PROMPT = qr/virsh # /;

# Returns the session, or undef with the reason in $@.
sub open_session {
    my ($uri) = @_;
    pipe(my $commands, my $input) && pipe(my $output, my $answers) or die "no pipe: $!\n";
    my $pid = fork() // die "no process can be started: $!\n";
    if ($pid == 0) {
        setpgrp(0, 0);
        open(STDIN, '<&', $commands);
        open(STDOUT, '>&', $answers);
        open(STDERR, '>&', $answers);
        @ENV{qw(LC_ALL TERM)} = qw(C dumb);
        exit become('virsh', '--quiet', '--connect', $uri, @KEEPALIVE);
    }
    close $_ for $commands, $answers;
    my $session = { pid => $pid, input => $input, output => $output, text => '' };
    return $session if await_prompt($session, least($CONNECT_MS, left_ms() / 2));
    close_session($session);
    $@ = error_line($session->{text}) || 'libvirt does not answer there';
    return undef;
}

sub await_prompt {
    my ($session, $limit_ms) = @_;
    my $until_ms = uptime_ms() + $limit_ms;
    until ($session->{text} =~ s/.*$PROMPT//s) {
        my $left_ms = $until_ms - uptime_ms();
        return 0 if $left_ms <= 0 || !read_more($session->{output}, \$session->{text}, $left_ms);
    }
    return 1;
}

sub is_disconnected {
    my ($session) = @_;
    my $count = read_more($session->{output}, \$session->{text}, 0);
    return (defined $count && $count == 0) || $session->{text} =~ /Disconnected from/;
}

# Does not report whether the command has succeeded.
sub send_command {
    my ($session, @words) = @_;
    local $SIG{PIPE} = 'IGNORE';
    syswrite $session->{input}, join(' ', map { s/([^\w-])/\\$1/gr } @words) . "\n";
    await_prompt($session, query_ms());
}

sub close_session {
    kill 'KILL', -$_[0]{pid};
}

1;
