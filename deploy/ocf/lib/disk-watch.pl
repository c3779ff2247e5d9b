# The checks of a mounted disk that need no parameter. Part of file-system.pl. Licence: Apache-2.0.
#
# A disk that hangs fails none of them. If a whole array stalls, the stops would hang as well, and
# every node would be fenced. The monitor leaves a note for `quorate health` instead.
use strict;

my ($LOCK_EX, $LOCK_NB) = (2, 4);
my $DESCRIPTOR_MAX = 1_023;

my $is_stalled;

# Runs a sub that may block on the disk, like `in_child`. Returns no exit code, and starts nothing,
# while an earlier one still hangs: it cannot be killed, and keeps the lock that it has inherited.
sub ask_disk {
    my ($limit_ms, $work) = @_;
    return (undef, '') if $is_stalled;
    my $lock = open_lock();
    my $is_free = !$lock || flock($lock, $LOCK_EX | $LOCK_NB);
    my ($code, $text) = $is_free ? in_child(least(left_ms(), $limit_ms), $work) : (undef, '');
    $is_stalled = !defined $code;
    return ($code, $text);
}

sub open_lock {
    local $^F = $DESCRIPTOR_MAX; # keeps the file open across exec
    mkdir state_directory();
    open(my $lock, '>>', record_file() =~ s/mount\z/lock/r) or return undef;
    return $lock;
}

1;
