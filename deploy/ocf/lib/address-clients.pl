# Tracks the TCP clients of a clustered address. The executors exchange client lists and write them
# to the state directory (services/executor/src/clients/share-floating-ip-tcp-clients.ts). Licence: Apache-2.0.
#
# Needs lib/agent.pl. All addresses are packed.
use strict;

sub clients_folder {
    my ($state_folder) = @_;
    return "$state_folder/clients";
}

# Creates the marker file that makes the executor report this address's clients to other nodes.
sub share_clients {
    my ($state_folder, $address) = @_;
    my $folder = clients_folder($state_folder);
    my $note = "$folder/here-" . unpack('H*', $address);
    return if -e $note;
    mkdir $state_folder;
    mkdir $folder;
    open(my $new, '>', $note) or log_line("$note: $!");
}

sub share_no_clients {
    my ($state_folder, $address) = @_;
    unlink clients_folder($state_folder) . '/here-' . unpack('H*', $address);
}

# Returns a sub that wakes the clients from the address's previous node, or undef if it had none.
sub wake_former_clients {
    my ($state_folder, $address) = @_;
    my @clients = remembered_clients($state_folder, $address) or return undef;
    return sub {
        require(__FILE__ =~ s{[^/]*\z}{wake-clients.pl}r);
        wake_clients($address, @clients);
    };
}

# Returns a list of [client address, client port, server port].
sub remembered_clients {
    my ($state_folder, $address) = @_;
    open(my $list, '<', clients_folder($state_folder) . '/' . unpack('H*', $address)) or return;
    my @found = map { /^([0-9a-f]+) (\d+) (\d+)$/ ? [pack('H*', $1), $2, $3] : () } <$list>;
    return grep { length $_->[0] == length $address } @found;
}

1;
