# Notices that the disk of a PVFS2 server refuses writes. Licence: Apache-2.0.
use strict;

my ($EIO, $EROFS) = (5, 30);
my ($O_WRONLY, $SEEK_CUR, $SEEK_END) = (1, 1, 2);
my $READ_BYTES = 1_048_576;
my $REFUSAL = qr/SYNC failed|failed to perform \w+ write/;

my $log;

# Returns a sub that tells whether the log has reported a refused write since its last call.
sub follow_log {
    my ($path) = @_;
    $log = open_log($path);
    sysseek($log, 0, $SEEK_END) if $log;
    return sub {
        my $is_refused = $log && has_refusal($log);
        # Until it reopens a rotated log, the server writes to the renamed file.
        my ($inode, $bytes) = (stat $path)[1, 7];
        return $is_refused if !$bytes;
        return $is_refused if $log && (stat $log)[1] == $inode && $bytes >= sysseek($log, 0, $SEEK_CUR);
        $log = open_log($path) // return $is_refused;
        return has_refusal($log) || $is_refused;
    };
}

sub close_log {
    undef $log;
}

sub open_log {
    my ($path) = @_;
    my $file;
    return -f $path && open($file, '<', $path) ? $file : undef;
}

sub has_refusal {
    my ($file) = @_;
    my $count = 0;
    while (sysread($file, my $text, $READ_BYTES)) { $count++ if $text =~ $REFUSAL }
    return $count;
}

# The server logs nothing while it is idle, or if it uses syslog. Opening a file changes nothing, and
# does not wait for a frozen file system.
sub is_read_only {
    my ($directory) = @_;
    return 0 if sysopen(my $file, "$directory/quorate-storage-id", $O_WRONLY);
    return $! == $EROFS || $! == $EIO;
}

1;
