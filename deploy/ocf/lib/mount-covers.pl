# Lets a stop unmount our file system from underneath foreign ones, which keep their files and
# processes. Part of file-system.pl. Licence: Apache-2.0.
#
# Linux unmounts only the topmost mount, and does not move a mount whose parent is shared. So each
# cover is bound elsewhere and detached, and is bound back afterwards.
use strict;

# Not in the state directory, which may be deleted recursively.
sub aside_directory {
    return '/run/Filesystem-' . resource_name() . '.aside';
}

# A cover that cannot be set aside stays, and is unmounted with ours.
sub set_covers_aside {
    my ($directory, @own) = @_;
    my @stack = mounted_at($directory);
    while (@own && @stack && is_independent(pop @stack, @own)) {
        mkdir aside_directory(), 0700;
        return if !transfer_mount($directory, aside_directory());
    }
}

sub restore_covers {
    my ($directory) = @_;
    transfer_mount(aside_directory(), $directory) for mounted_at(aside_directory());
    rmdir aside_directory();
}

# False if the mount is ours, or may be built on our files and so would keep our disk in use.
sub is_independent {
    my ($cover, @own) = @_;
    return 0 if grep { $_->{id} == $cover->{id} } @own;
    return 1 if is_bind_mount(); # it holds no disk
    for my $mount (with_mounts_on([read_mounts()], $cover)) {
        return 0 if grep { $_->{device} eq $mount->{device} } @own;
        return 0 if $mount->{fstype} =~ /^(?:overlay|ecryptfs|fuse)/;
        my $image = read_file(block_device($mount) . '/loop/backing_file') // '';
        return 0 if is_within($image, $cover->{directory});
    }
    return 1;
}

sub transfer_mount {
    my ($from, $to) = @_;
    my $subject = "the mount on $from";
    my ($code, $text) = in_time($subject, qw(mount -c --rbind --make-rprivate --), $from, $to);
    ($code, $text) = in_time($subject, qw(umount -c -l --), $from) if $code == 0;
    log_line($code == 0 ? "moved the foreign mount on $from to $to" : "$subject stays: $text");
    return $code == 0;
}

1;
