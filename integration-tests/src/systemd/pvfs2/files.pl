# The application on an OrangeFS client. Each file is striped over four servers.
#
#   files.pl write MOUNT DIRECTORY    writes files until it is killed; prints NAME SECONDS ok|ERROR
#   files.pl read MOUNT               reads the files named on stdin; prints those that are wrong
use strict;
use warnings;
use IO::Handle;

my ($BLOCKS, $BLOCK_BYTES, $REST_SECONDS) = (64, 4_096, 0.5);
my ($task, $mount, $directory) = @ARGV;
$| = 1;
$task eq 'write' ? write_files() : read_files();

sub write_files {
    # A new file system sets up its root directory some seconds after the start.
    sleep 1 until mkdir "$mount/$directory";
    for (my $number = 0; ; $number++) {
        my ($name, $began, $file) = ("$directory/$number", uptime());
        my $is_written = open($file, '>', "$mount/$name")
            && (syswrite($file, content_of($name)) // 0) == $BLOCKS * $BLOCK_BYTES
            && $file->sync
            && close $file;
        my $outcome = $is_written ? 'ok' : "$!" || 'short write';
        printf "%s %.2f %s\n", $name, uptime() - $began, $outcome;
        select undef, undef, undef, $REST_SECONDS;
    }
}

sub read_files {
    for my $name (map { split } <STDIN>) {
        my ($file, $found);
        if (!open($file, '<', "$mount/$name") || !defined sysread($file, $found, 2 * $BLOCKS * $BLOCK_BYTES)) {
            print "$name: $!\n";
        } elsif ($found ne content_of($name)) {
            printf "%s: wrong content, %d bytes, %d of them zero\n", $name, length $found, $found =~ tr/\0//;
        }
    }
}

sub content_of {
    my ($name) = @_;
    return join '', map { pack "A$BLOCK_BYTES", "$name $_" } 1 .. $BLOCKS;
}

sub uptime {
    open(my $file, '<', '/proc/uptime') or die "/proc/uptime: $!\n";
    return (split ' ', <$file>)[0];
}
