# Who is connected to an address by TCP: the executors of all nodes tell each other, and files in the
# state folder say what they know (services/executor/src/clients/address-clients.ts). Licence: Apache-2.0.
#
# Needs lib/agent.pl. All addresses are packed.
use strict;

sub clients_folder {
    my ($state_folder) = @_;
    return "$state_folder/clients";
}

# The executor tells the others who is connected to this address.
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

# What wakes the clients that the address had where it was before; undef when nobody was connected.
sub wake_former_clients {
    my ($state_folder, $address) = @_;
    my @clients = remembered_clients($state_folder, $address) or return undef;
    return sub {
        require(__FILE__ =~ s{[^/]*\z}{wake-clients.pl}r);
        wake_clients($address, @clients);
    };
}

# Of each the address, the port, and the port of his server.
sub remembered_clients {
    my ($state_folder, $address) = @_;
    open(my $list, '<', clients_folder($state_folder) . '/' . unpack('H*', $address)) or return;
    my @found = map { /^([0-9a-f]+) (\d+) (\d+)$/ ? [pack('H*', $1), $2, $3] : () } <$list>;
    return grep { length $_->[0] == length $address } @found;
}

1;
