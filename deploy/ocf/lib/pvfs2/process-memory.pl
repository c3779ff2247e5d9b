# Reads /proc/PID/cmdline and /proc/PID/environ with a time limit. Licence: Apache-2.0.
#
# Both need the mmap lock of the process, which a thread may hold while it waits for a dead disk.
# Only a fatal signal ends the wait for that lock, so a child process does the reading.
use strict;

my $BLOCKED_MS = 100;

# Sets the key $name of each process to the text of that file, or to undef if the read blocks. One
# child reads for all processes, and another takes over after each blocked read.
sub read_memory {
    my ($name, @processes) = @_;
    while (@processes) {
        my @texts = read_until_blocked(map { "$_->{task}/$name" } @processes);
        (shift @processes)->{$name} = $_ for @texts;
        (shift @processes)->{$name} = undef if @processes;
    }
}

sub read_until_blocked {
    my (@paths) = @_;
    pipe(my $out, my $in) or die "no pipe can be made: $!\n";
    my $reader = fork() // die "no process can be started: $!\n";
    if ($reader == 0) {
        close $_ for $out, \*STDOUT, \*STDERR; # the agent's caller waits for these to close
        syswrite($in, pack('N/a*', proc_text($_))) for @paths;
        exit 0;
    }
    close $in;
    my ($bytes, $is_blocked, $watched) = ('', 0, '');
    vec($watched, fileno($out), 1) = 1;
    until ($is_blocked) {
        if (select(my $ready = $watched, undef, undef, $BLOCKED_MS / 1000) > 0) {
            sysread($out, $bytes, 65_536, length $bytes) or last;
        } else {
            # On a busy node, the reader may only be waiting for a processor.
            $is_blocked = proc_text("$reader/stat") =~ /.*\) [DS] /s
                && select(my $late = $watched, undef, undef, 0) == 0;
        }
    }
    if ($is_blocked) {
        kill 'KILL', $reader;
    } else {
        waitpid($reader, 0);
        die "the processes of this node cannot be read\n" if $?;
    }
    return $bytes eq '' ? () : unpack '(N/a*)*', $bytes;
}

1;
