#!/usr/bin/perl
# Fakes a network disk that can fail: far-disk.pl IMAGE PLACE PIDFILE
#
# Mounts the file IMAGE over the empty file PLACE with FUSE, so that a loop device can use it. The
# server runs in the background and writes its pid to PIDFILE. While it is stopped (SIGSTOP), all
# I/O on PLACE hangs in the kernel, as with an unreachable SAN. If it is killed, I/O fails. If PLACE
# is a directory, an empty file system is mounted there. Needs root.
# Source: include/uapi/linux/fuse.h of Linux, protocol 7.22.
use strict;
use warnings;

my ($image, $place, $pid_file) = @ARGV;
my ($GETATTR, $OPEN, $READ, $WRITE, $STATFS, $RELEASE) = (3, 14, 15, 16, 17, 18);
my ($FSYNC, $FLUSH, $INIT, $OPENDIR, $READDIR, $RELEASEDIR) = (20, 25, 26, 27, 28, 29);
my ($FORGET, $INTERRUPT, $BATCH_FORGET) = (2, 36, 42);
my ($EPERM, $ENOSYS, $WRITE_MAX, $HEADER, $DIRECT_IO) = (1, 38, 65_536, 40, 1);
my %has_no_answer = map { $_ => 1 } $FORGET, $INTERRUPT, $BATCH_FORGET;
my $mode = -d $place ? 040755 : 0100644;

open(my $disk, '+<', $image) or die "$image: $!\n";
local $^F = 255; # keep the descriptor open across exec, for mount
open(my $fuse, '+<', '/dev/fuse') or die "/dev/fuse: $!\n";
my $pid = fork() // die "no process can be started: $!\n";
serve() if $pid == 0;
write_pid();
my $options = sprintf 'fd=%d,rootmode=%o,user_id=0,group_id=0,allow_other', fileno $fuse, $mode;
exec 'mount', '-i', '-t', 'fuse', '-o', $options, 'far', $place;

sub write_pid {
    open(my $file, '>', $pid_file) or die "$pid_file: $!\n";
    print $file "$pid\n";
}

# Exits when the file system is unmounted.
sub serve {
    open($_, '+<', '/dev/null') for *STDIN, *STDOUT, *STDERR;
    while (1) {
        my $size = sysread($fuse, my $request, $WRITE_MAX + 4_096);
        if (!defined $size) {
            exit 0 if $! != $EPERM; # EPERM means not mounted yet
            select(undef, undef, undef, 0.01);
            next;
        }
        my (undef, $operation, $id) = unpack('L L Q', $request);
        next if $has_no_answer{$operation};
        my $answer = answer($operation, substr($request, $HEADER));
        my $error = defined $answer ? 0 : -$ENOSYS;
        $answer //= '';
        syswrite($fuse, pack('L l Q', 16 + length $answer, $error, $id) . $answer);
    }
}

sub answer {
    my ($operation, $body) = @_;
    return pack('L L L L S S L', 7, 22, 0, 0, 0, 0, $WRITE_MAX) if $operation == $INIT;
    return pack('Q L L', 0, 0, 0) . attributes() if $operation == $GETATTR;
    # Direct I/O bypasses the page cache, so that every read and write reaches this server.
    return pack('Q L L', 0, $DIRECT_IO, 0) if $operation == $OPEN;
    return pack('Q L L', 0, 0, 0) if $operation == $OPENDIR;
    return "\0" x 80 if $operation == $STATFS;
    return '' if grep { $operation == $_ } $READDIR, $RELEASE, $RELEASEDIR, $FSYNC, $FLUSH;
    return undef if $operation != $READ && $operation != $WRITE;
    my (undef, $offset, $size) = unpack('Q Q L', $body);
    sysseek($disk, $offset, 0);
    if ($operation == $READ) {
        sysread($disk, my $bytes, $size);
        return $bytes;
    }
    return pack('L L', syswrite($disk, substr($body, 40, $size)), 0);
}

sub attributes {
    my $size = -s $image;
    return pack('Q6 L10', 1, $size, $size / 512, 0, 0, 0, 0, 0, 0, $mode, 1, 0, 0, 0, 4_096, 0);
}
