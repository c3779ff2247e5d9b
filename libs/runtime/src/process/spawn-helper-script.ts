/**
 * The helper program of process-starter.ts. It is written in Perl, which is small enough to fork
 * cheaply and is present on every Debian system. It uses only the Essential package perl-base.
 *
 * Each message is a length (32 bits, big endian), a letter, a run id (32 bits) and data.
 *
 * Requests:
 * - S: fork a child (directory, word count, words and environment, joined by NUL)
 * - G: let the child exec
 *
 * Replies:
 * - P: the child's pid
 * - O, R: stdout or stderr data
 * - C, D: stdout or stderr closed
 * - X: the wait(2) status
 * - E: the child could not be run, with errno
 *
 * Pages written after a fork must be copied, which takes longer than the fork itself, so as much
 * work as possible is done before forking.
 */
import { CHILD_SETUP } from "./perl-child-setup.ts";

export const STARTER_PROGRAM: string = String.raw`
use strict;
use warnings;
use POSIX ();
${CHILD_SETUP}
close_descriptors_above(2);
my (%run, %stream);
my ($received, $unsaid) = ('', '');
# Use handlers, not IGNORE: exec resets handlers, but children would inherit ignored signals.
# A reload sends HUP to the whole unit, and must not kill this helper.
$SIG{$_} = sub { } for qw(CHLD HUP PIPE);

for (;;) {
    say_all();
    my $ready = '';
    vec($ready, $_, 1) = 1 for 0, keys %stream;
    # Use a timeout, because select misses a child that exited just before the call.
    my $count = select($ready, undef, undef, %run ? 0.05 : undef);
    if ($count > 0) {
        relay($_) for grep { vec($ready, $_, 1) } keys %stream;
        receive() if vec($ready, 0, 1);
    }
    while ((my $pid = waitpid(-1, POSIX::WNOHANG())) > 0) {
        ended($pid, $?);
    }
}

sub say_frame {
    my ($letter, $id, $data) = @_;
    $unsaid .= pack('N a N', 5 + length $data, $letter, $id) . $data;
    say_all() if length $unsaid > 1 << 16;
}

# Frames are batched, so that the service wakes once for a child's last output and its exit.
sub say_all {
    while ($unsaid ne '') {
        my $count = syswrite(STDOUT, $unsaid);
        next if !defined $count && $!{EINTR};
        exit 0 if !defined $count;
        substr($unsaid, 0, $count, '');
    }
}

sub receive {
    my $count = sysread(STDIN, $received, 1 << 20, length $received);
    return if !defined $count && $!{EINTR};
    exit 0 if !$count;
    while (length $received >= 4) {
        my $length = unpack('N', $received);
        last if length $received < 4 + $length;
        my ($letter, $id, $data) = unpack('x4 a N a*', substr($received, 0, 4 + $length, ''));
        start($id, split(/\0/, $data, -1)) if $letter eq 'S';
        go($id) if $letter eq 'G';
    }
}

sub start {
    my ($id, $folder, $count, @rest) = @_;
    my @words = splice(@rest, 0, $count);
    set_environment(@rest);
    pipe(my $out, my $out_in) && pipe(my $err, my $err_in) && pipe(my $flaw, my $flaw_in)
        && pipe(my $go, my $go_in) && pipe(my $nothing, my $nothing_in)
        or return say_frame('E', $id, $! + 0);
    close $nothing_in;
    allow_reopening($nothing, $out_in, $err_in);
    my $pid = fork();
    return say_frame('E', $id, $! + 0) if !defined $pid;
    if ($pid == 0) {
        close $go_in;
        # Do not exec until the service knows the pid. Keep waiting after a signal.
        my $count = sysread($go, my $word, 1);
        $count = sysread($go, $word, 1) while !defined $count && $!{EINTR};
        POSIX::_exit(127) if !$count;
        POSIX::setsid();
        POSIX::dup2(fileno $nothing, 0);
        POSIX::dup2(fileno $out_in, 1);
        POSIX::dup2(fileno $err_in, 2);
        # Only here, because the helper needs two descriptors for each daemon that keeps its output.
        restore_open_files_limit();
        if (chdir $folder) {
            no warnings 'exec';
            exec { $words[0] } @words;
        }
        syswrite($flaw_in, $! + 0);
        POSIX::_exit(127);
    }
    say_frame('P', $id, $pid);
    $run{$pid} = { id => $id, flaw => $flaw, go => $go_in, streams => [fileno $out, fileno $err] };
    $stream{fileno $out} = { id => $id, file => $out, letter => 'O', end => 'C' };
    $stream{fileno $err} = { id => $id, file => $err, letter => 'R', end => 'D' };
}

# Changes only the variables that differ, which are usually few.
sub set_environment {
    my %wanted = map { /^([^=]*)=(.*)\z/s } @_;
    exists $wanted{$_} or delete $ENV{$_} for keys %ENV;
    for (keys %wanted) {
        $ENV{$_} = $wanted{$_} if !defined $ENV{$_} || $ENV{$_} ne $wanted{$_};
    }
}

sub go {
    my ($id) = @_;
    my ($run) = grep { $_->{id} == $id } values %run;
    syswrite(delete $run->{go}, '.') if $run && $run->{go};
}

# Relays a child's remaining output before reporting its exit.
sub ended {
    my ($pid, $status) = @_;
    my $run = delete $run{$pid} or return;
    for my $number (@{ $run->{streams} }) {
        # Read at most one full pipe, since a daemon left behind may keep writing.
        for (1 .. 16) {
            last if !exists $stream{$number} || $stream{$number}{id} != $run->{id};
            my $ready = '';
            vec($ready, $number, 1) = 1;
            last if select($ready, undef, undef, 0) <= 0;
            relay($number);
        }
    }
    my $errno = '';
    sysread($run->{flaw}, $errno, 16);
    return say_frame('E', $run->{id}, $errno) if $errno ne '';
    say_frame('X', $run->{id}, $status);
}

sub relay {
    my ($number) = @_;
    my $stream = $stream{$number} or return;
    my $count = sysread($stream->{file}, my $data, 65536);
    return if !defined $count && $!{EINTR};
    return say_frame($stream->{letter}, $stream->{id}, $data) if $count;
    delete $stream{$number};
    say_frame($stream->{end}, $stream->{id}, '');
}
`;
