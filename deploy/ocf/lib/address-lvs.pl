# IPaddr2 support for a node that is also an LVS real server. An IPv4 address stays on loopback
# while the resource is stopped; an IPv6 address must not be chosen as a source address. Licence:
# Apache-2.0. Needs the libraries that IPaddr2 loads.
use strict;

our $LVS_STATE_FOLDER;

my $HOST_MASK = "\xff" x 4;

# Removes the address from loopback, and records that in a file so that `stop` can restore it.
# Debian's agent uses the same file.
sub take_from_loopback {
    my ($address) = @_;
    for my $held (@{ addresses_like($address) }) {
        next if $held->{address} ne $address || $held->{bits} != 32;
        my $card = read_card(index => $held->{index}) // next;
        next if !$card->{loopback};
        my $file = note_file();
        my $note;
        open($note, '>', $file)
            && print($note ip() . " 32 255.255.255.255 $card->{name}\n")
            && close($note)
            or log_line("a stop will not put " . ip() . " back on $card->{name}: $file: $!");
        delete_address($held) // log_line(ip() . " stays on $card->{name}: $!");
    }
}

sub restore_on_loopback {
    my ($address) = @_;
    open(my $note, '<', note_file()) or return;
    my $name = (split(' ', <$note> // ''))[3] // 'lo';
    my $card = read_card(name => $name);
    my %place = (address => $address, bits => 32, broadcast => $HOST_MASK);
    $card && add_address({ %place, index => $card->{index} })
        or log_line(ip() . " cannot be put back on $name: $!");
    unlink note_file();
}

sub note_file {
    return "$LVS_STATE_FOLDER/" . ip();
}

# Adds or removes the IPv6 address label. A failure is only logged, since it affects only source
# address selection.
sub label_address {
    my ($address, $is_added) = @_;
    return if length $address == 4;
    my $label = number('lvs_ipv6_addrlabel_value', 0);
    set_address_label($address, $label, $is_added)
        // log_line(($is_added ? 'no label for ' : 'the label stays for ') . ip() . ": $!");
}

1;
