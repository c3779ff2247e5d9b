# `virsh create` ignores a managed save, and a later `virsh start` would resume that old memory on
# newer disks. Licence: Apache-2.0.
use strict;

our ($ROOT, $OCF_ERR_GENERIC);

sub save_file {
    return "$ROOT/var/lib/libvirt/qemu/save/$_[0]{name}.save";
}

# Call before a boot on this host.
sub discard_managed_save {
    my ($guest) = @_;
    remove_managed_save($guest) or finish($OCF_ERR_GENERIC, "an outdated managed save stays: $@");
}

# Call when the guest has no process. A save is current until the guest has run elsewhere.
sub discard_outdated_save {
    my $guest = definition();
    my $saved_at = $guest->{error} ? undef : (stat save_file($guest))[9];
    return if !defined $saved_at || moved_away_at() < $saved_at;
    remove_managed_save($guest) or log_line("an outdated managed save stays: $@");
}

sub remove_managed_save {
    my ($guest) = @_;
    return 1 if !-e save_file($guest);
    log_line("removing the outdated managed save of $guest->{name}");
    # libvirt cannot remove the file of a guest that it does not know
    virsh(query_ms(), 'managedsave-remove', domain_option($guest)) // unlink save_file($guest);
    return !-e save_file($guest);
}

1;
