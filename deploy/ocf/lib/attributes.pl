# Reads and writes extended attributes, for which perl-base has no function. Licence: Apache-2.0.
#
# These calls can block on the disk, so run them in a child process.
use strict;

# The numbers of setxattr, getxattr, fsync and syncfs, by the machine and class of elf(5).
# Source: the system call tables of Linux.
my %CALLS = (
    '3 1' => [226, 229, 118, 344], # i386
    '21 2' => [209, 212, 118, 348], # ppc64
    '22 2' => [224, 227, 118, 338], # s390x
    '40 1' => [226, 229, 118, 373], # arm
    '62 2' => [188, 191, 74, 306], # x86-64
    map { ("$_ 2" => [5, 8, 82, 267]) } 183, 243, 258, # arm64, riscv64, loong64
);
my %COLUMN = (setxattr => 0, getxattr => 1, fsync => 2, syncfs => 3);
my $VALUE_BYTES_MAX = 64;
# Linux: errno(3).
my ($ERANGE, $ENOSYS, $ENODATA, $EOPNOTSUPP) = (34, 38, 61, 95);

# Returns the value, or '' if it is absent, too long, or not supported by the file system. Returns
# undef and sets $! after any other error.
sub read_attribute {
    my ($path, $name) = @_;
    my $value = "\0" x $VALUE_BYTES_MAX;
    my $length = system_call('getxattr', "$path", "$name", $value, $VALUE_BYTES_MAX);
    return substr($value, 0, $length) if $length >= 0;
    return (grep { $! == $_ } $ERANGE, $ENODATA, $EOPNOTSUPP) ? '' : undef;
}

# Sets an attribute of a mount's root directory. Returns true once it is on the disk.
sub write_attribute {
    my ($mount, $name, $value) = @_;
    my $path = $mount->{directory};
    open(my $root, '<', $path) or return 0;
    return 0 if system_call('setxattr', "$path", "$name", "$value", length $value, 0) < 0;
    # Without a journal, fsync omits an attribute that has a block of its own.
    return 0 if $mount->{fstype} =~ /^ext/ && system_call('syncfs', fileno $root) < 0;
    return system_call('fsync', fileno $root) == 0;
}

# Passes strings as pointers, which the kernel may write to. Returns -1 and sets $! on failure.
sub system_call {
    my $name = shift;
    my $numbers = $CALLS{ architecture() };
    return syscall($numbers->[$COLUMN{$name}], @_) if defined $numbers;
    $! = $ENOSYS;
    return -1;
}

# Perl's module Config knows it too, but takes longer to load than the calls take.
sub architecture {
    open(my $perl, '<', '/proc/self/exe') or return '';
    sysread($perl, my $header, 20) or return '';
    my ($class, $machine) = unpack('x4 C x13 S', $header);
    return "$machine $class";
}

1;
