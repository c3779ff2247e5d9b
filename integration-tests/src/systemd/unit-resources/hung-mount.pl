#!/usr/bin/perl
# Mounts a FUSE file system on /mnt/hung that accepts requests and never answers. A process that
# accesses it survives SIGKILL until this server ends. Source: fuse(4).
use strict;

system qw(mknod /dev/fuse c 10 229) if !-e '/dev/fuse';
mkdir '/mnt/hung';
$^F = 10;    # mount inherits the descriptor
open my $fuse, '+<', '/dev/fuse' or die "/dev/fuse: $!";
my $options = 'fd=' . fileno($fuse) . ',rootmode=40000,user_id=0,group_id=0';
system(qw(mount -i -t fuse -o), $options, qw(hung /mnt/hung)) == 0 or die 'cannot mount';
sysread $fuse, my $request, 1 << 20 or die "no INIT request: $!";
my (undef, undef, $id) = unpack 'LLQ', $request;
my $reply = pack 'LLLLSSL', 7, 22, 0, 0, 0, 0, 4096;
syswrite $fuse, pack('LlQ', 16 + length $reply, 0, $id) . $reply;
1 while sysread $fuse, $request, 1 << 20;
