#!/usr/bin/perl
# The daemon of the tests. It opens the shared disk exclusively, which fails if a copy runs on any
# machine, and records that in /root/second-copy. Arguments: `stubborn` ignores SIGTERM; `slow`
# takes half a second to exit; `hangs` accesses /mnt/hung once /run/hang exists.
use strict;
use Fcntl;

my %is = map { $_ => 1 } @ARGV;
$SIG{TERM} = 'IGNORE' if $is{stubborn};
$SIG{TERM} = sub { select undef, undef, undef, 0.5; exit 0 } if $is{slow};
open my $pids, '>>', '/run/test-daemons' or die $!;
print $pids "$$\n";
close $pids;
my $disk;
if (!sysopen $disk, '/dev/sdb', O_RDONLY | O_EXCL) {
    open my $record, '>>', '/root/second-copy' or die $!;
    print $record "$!\n";
}
while (1) {
    sleep 1;
    stat '/mnt/hung/file' if $is{hangs} && -e '/run/hang';
}
