# Recognizes an older copy of a file system, by a number that each start raises. Part of
# file-system.pl. Licence: Apache-2.0.
#
# The number is an extended attribute of the mount's root directory; 0 stands for none. The cluster
# records the numbers that are printed here, and passes the last one back as the minimum.
use strict;

our ($OCF_ERR_GENERIC, $OCF_ERR_INSTALLED);

my $ATTRIBUTE = 'trusted.quorate.start';
my $NUMBER_MAX = 9_007_199_254_740_991;
my $LOOKUP_MS = 2_000;
my $WRITE_MS = 10_000;

# Ends a start whose file system is mounted: refuses an older copy, and writes the next number.
# $is_new is true if this start has mounted it, and has left the report to this sub.
sub renew_number {
    my ($mount, $report, $is_new) = @_;
    my ($minimum, $next) = (minimum_number(), as_number(manager_says('quorate_disk_number')));
    return if $report eq '' || !($minimum || $next);
    my $limit_ms = $minimum ? left_ms() : least(left_ms(), $WRITE_MS);
    my ($found, $error) = read_number($mount, sub { in_child($limit_ms, @_) });
    my $is_older = defined $found && $found < $minimum;
    finish($OCF_ERR_INSTALLED, older_copy($mount, $found), 'refusal')
        if $is_older && $is_new && undo_mount($mount);
    print_report($report);
    finish($OCF_ERR_GENERIC, older_copy($mount, $found), 'refusal') if $is_older;
    finish($OCF_ERR_GENERIC, "the start number on $mount->{source} cannot be read: $error", 'refusal')
        if !defined $found && $minimum;
    return if !defined $found;
    keep_number($mount, $found);
    write_number($mount, $next > $found ? $next : $found + 1) if $next;
}

# Prints the number for a monitor, and fails a probe that finds an older copy. A recurring monitor
# repeats the last reading, as it does with the report.
sub report_number {
    my ($mount) = @_;
    my $number = is_recurring() ? kept_number($mount) : undef;
    ($number) = read_number($mount, sub { ask_disk($LOOKUP_MS, @_) }) if !defined $number;
    return if !defined $number;
    keep_number($mount, $number);
    print_number($number);
    finish($OCF_ERR_GENERIC, older_copy($mount, $number))
        if !is_recurring() && $number < minimum_number();
}

sub minimum_number {
    return as_number(manager_says('quorate_disk_minimum'));
}

sub as_number {
    my ($text) = @_;
    return $text =~ /^[1-9][0-9]{0,15}\z/ && $text <= $NUMBER_MAX ? $text : 0;
}

sub older_copy {
    my ($mount, $found) = @_;
    my $has = $found ? "start number $found" : 'no start number';
    return "$mount->{source} has an older copy of the file system ($has) than " . base_name()
        . ' has last had (start number ' . minimum_number() . '). ' . disk_remedy();
}

# Returns the number, or undef and the cause. $run runs a sub in a child process.
sub read_number {
    my ($mount, $run) = @_;
    my ($code, $text) = $run->(sub {
        my $value = read_number_attribute($mount);
        print $value // "$!";
        return defined $value ? 0 : 1;
    });
    return (undef, 'the disk does not answer') if !defined $code;
    return $code == 0 ? as_number($text) : (undef, $text);
}

# `rsync -X` into the root directory removes the attribute, so this puts it back. That needs proof
# that the file system has stayed mounted since its number was read.
sub read_number_attribute {
    my ($mount) = @_;
    my $value = read_attribute($mount->{directory}, $ATTRIBUTE) // return undef;
    my $kept = kept_number($mount) // return $value;
    return $value if as_number($value) >= $kept || !defined superblock_of($mount);
    return write_attribute($mount, $ATTRIBUTE, $kept) ? $kept : $value;
}

# Call before an unmount.
sub restore_number {
    my ($mount) = @_;
    read_number($mount, sub { ask_disk($LOOKUP_MS, @_) }) if kept_number($mount);
}

sub kept_number {
    my ($mount) = @_;
    my $key = number_key($mount);
    return (read_file(number_file()) // '') =~ /^\Q$key\E(\d+)\z/ ? $1 : undef;
}

# A failure is only logged: the cluster then keeps the number that it has.
sub write_number {
    my ($mount, $number) = @_;
    return if $mount->{options} =~ /^ro\b/ || is_read_only($mount) || $number > $NUMBER_MAX;
    my ($code, $text) = in_child(least(left_ms(), $WRITE_MS), sub {
        return 0 if write_attribute($mount, $ATTRIBUTE, $number);
        print "$!";
        return 1;
    });
    return log_line('the start number was not written: ' . ($text || 'the disk does not answer'))
        if ($code // 1) != 0;
    keep_number($mount, $number);
    print_number($number);
}

# Unmounts a file system that nothing uses yet. Returns true if its disk is free again.
sub undo_mount {
    my ($mount) = @_;
    my $until_ms = uptime_ms() + left_ms();
    return 0 if !becomes_false($until_ms, sub {
        my ($code) = run_program(left_ms(), qw(umount -c --), $mount->{directory});
        return ($code // 1) != 0;
    });
    return 0 if !becomes_false($until_ms, sub { is_held($mount) });
    forget_mount();
    return 1;
}

sub print_number {
    my ($number) = @_;
    syswrite STDOUT, "quorate-disk-number: $number\n";
}

sub keep_number {
    my ($mount, $number) = @_;
    write_state(number_file(), number_key($mount) . $number);
}

sub number_key {
    my ($mount) = @_;
    return report_key($mount) . "$mount->{id}\0";
}

sub number_file {
    return record_file() =~ s/mount\z/number/r;
}

1;
