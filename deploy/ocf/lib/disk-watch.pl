# The checks of a mounted disk that need no parameter. Part of file-system.pl. Licence: Apache-2.0.
#
# A disk that hangs fails none of them. If a whole array stalls, the stops would hang as well, and
# every node would be fenced. The monitor leaves a note for `quorate health` instead.
use strict;

our $OCF_ERR_GENERIC;
# A disk that takes longer than this for one request counts as stalled.
our $STALL_MS = 5_000;

my $LOW_SHARE = 0.05;
# Linux: errno(3), flock(2).
my ($EIO, $EROFS, $LOCK_EX) = (5, 30, 2);
my $DESCRIPTOR_MAX = 1_023;

# What `dd` says of a disk that is offline or has lost its transport, other than with EIO.
my $UNREACHABLE = qr/No such device|Link has been severed|Remote I\/O|Invalid exchange|timed out/;

my $is_stalled;

# Fails the monitor after an I/O error, and keeps the resource's notes up to date.
sub watch_disk {
    my ($mount) = @_;
    check_not_aborted($mount);
    my $is_reachable = parameter('san_check') ne '' || check_level() || is_reachable($mount);
    my @faults = low_space($mount);
    # A probe leaves no such note, because no monitor may follow that would remove it.
    push @faults, 'stalled' if is_recurring() && ($is_stalled || !$is_reachable);
    return unlink note_file() if !@faults;
    write_state(note_file(), join('', map { "$_ $mount->{directory}\n" } @faults));
}

# True unless the action is a start, or the administrator has asked for a check that a hang fails.
sub tolerates_stall {
    my ($mount) = @_;
    return $ARGV[0] ne 'start' && holds_disk($mount)
        && !is_true(parameter('san_check')) && !check_level();
}

# From Linux 6.6 to 6.14, the mount table does not show that ext4 has stopped after an error. It
# then refuses to read attributes. Unlike a write, that also works on a full or frozen file system.
sub check_not_aborted {
    my ($mount) = @_;
    my ($errno) = ask_disk($STALL_MS, sub { defined read_number_attribute($mount) ? 0 : $! + 0 });
    fail_as_read_only($mount) if grep { $_ == ($errno // 0) } $EIO, $EROFS;
}

# Reads a block. Fails the monitor after EIO or a short read, and returns false if the disk is gone.
sub is_reachable {
    my ($mount) = @_;
    my $disk = $mount->{source};
    return 0 if is_removed($mount);
    # The name may be missing in a container, or lead to another disk by now.
    return 1 if !-b $disk;
    return 1 if $mount->{device} ne major_minor((stat _)[6]) && $mount->{device} !~ /^0:/;
    my ($code, $text) = ask_disk($STALL_MS, sub { become(read_command($disk)) });
    return 0 if !defined $code;
    require_block($disk, $code, $text) if $code == 0 || $text =~ m{Input/output error};
    return $code == 0 || $text !~ $UNREACHABLE;
}

sub is_removed {
    my ($mount) = @_;
    return $mount->{device} !~ /^0:/ && !-e $mount->{source}
        && -d '/sys/dev/block' && !-e "/sys/dev/block/$mount->{device}";
}

# Returns 'space' or 'inodes' while a disk is nearly full. That is no failure, since the disk would
# be as full on any other node.
sub low_space {
    my ($mount) = @_;
    return if $mount->{options} =~ /^ro\b/;
    my @words = ('stat', '-f', '-c', '%a %b %d %c', '--', $mount->{directory});
    my (undef, $text) = ask_disk($STALL_MS, sub { become(@words) });
    my ($free_blocks, $blocks, $free_inodes, $inodes) = $text =~ /^(\d+) (\d+) (\d+) (\d+)$/
        or return (read_file(note_file()) // '') =~ /^(space|inodes) /m;
    return 'space' if $free_blocks < $LOW_SHARE * $blocks;
    return $free_inodes < $LOW_SHARE * $inodes ? 'inodes' : ();
}

sub note_file {
    return state_directory() . '/storage-notes/' . resource_name();
}

# Runs a sub that may block on the disk, like `in_child`. After one timeout, it runs no other.
# A child that hangs on the disk cannot be killed, so it holds a lock. The children of later actions
# wait for that lock instead of the disk, and can be killed.
sub ask_disk {
    my ($limit_ms, $work) = @_;
    return (undef, '') if $is_stalled;
    my ($code, $text) = in_child(least(left_ms(), $limit_ms), sub {
        my $lock = take_lock();
        return $work->();
    });
    $is_stalled = !defined $code;
    return ($code, $text);
}

sub take_lock {
    local $^F = $DESCRIPTOR_MAX; # keeps the file open across exec
    mkdir state_directory();
    open(my $lock, '>>', record_file() =~ s/mount\z/lock/r) or return undef;
    flock($lock, $LOCK_EX);
    return $lock;
}

1;
