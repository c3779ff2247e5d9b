# Checks of a guest that only advise: no start depends on them. Licence: Apache-2.0.
use strict;

our ($ROOT, $OCF_SUCCESS, $OCF_ERR_INSTALLED, $OCF_ERR_UNIMPLEMENTED);

# Exits unless libvirt answers, and can provide the guest's CPU model.
sub check_libvirt {
    my ($guest) = @_;
    guest_state($guest) // finish($OCF_ERR_INSTALLED, "libvirt cannot be used: $@");
    my $domain = $guest->{element};
    my ($cpu) = map { $_->{attributes} } elements_at($domain, 'cpu');
    my $model = text_at($domain, 'cpu/model');
    return if $model eq '' || ($cpu->{mode} // 'custom') ne 'custom';
    # By default, libvirt starts an emulated CPU without the features that it lacks
    my $default = ($domain->{attributes}{type} // '') eq 'qemu' ? 'none' : 'partial';
    return if ($cpu->{check} // $default) eq 'none';
    my ($system) = map { $_->{attributes} } elements_at($domain, 'os/type');
    my %choice = (virttype => $domain->{attributes}{type}, arch => $system->{arch},
        machine => $system->{machine}, emulator => text_at($domain, 'devices/emulator'));
    my @options = map { $choice{$_} ? ("--$_", $choice{$_}) : () } sort keys %choice;
    my @compare = (qw(hypervisor-cpu-compare --error --file), parameter('config'), @options);
    return if defined virsh(left_ms(), @compare);
    my $reason = $@ =~ s/^Failed to compare .*?: //r;
    finish($OCF_ERR_INSTALLED, "$guest->{name} needs the CPU model $model: $reason")
        if $reason =~ /incompatible|Unknown CPU/i;
    finish($OCF_ERR_UNIMPLEMENTED, "the CPU model $model could not be checked: $reason");
}

# Prints lines `KEY VALUE` for the node check (libs/machine/src/check-guests.ts), which compares
# them between the hosts. The arguments after the action are the possible targets of a migration.
sub inspect {
    my $say = sub { print join(' ', @_) =~ tr/\n/ /r, "\n" };
    $say->('uri', $_, { migration_uris($_) }->{'--desturi'}) for @ARGV[1 .. $#ARGV];
    my $guest = definition();
    if ($guest->{error}) {
        $say->('error', $guest->{error});
        return $OCF_SUCCESS;
    }
    my %parts = essential_parts($guest);
    $say->('part', $_, $parts{$_}) for sort keys %parts;
    $say->('autostart', $guest->{name}) if -e "$ROOT/etc/libvirt/qemu/autostart/$guest->{name}.xml";
    $say->('processor', (slurp('/proc/cpuinfo') // '') =~ /^model name\s*: (.*)/m)
        if attributes_at($guest->{element}, 'cpu', 'mode') eq 'host-passthrough';
    $say->('lack', $_->[0] =~ s/ /%20/gr, $_->[1]) for lacking_state($guest);
    return $OCF_SUCCESS;
}

# Returns [path, reason] for the state of the guest's firmware that this host lacks.
sub lacking_state {
    my ($guest) = @_;
    my $nvram = nvram_file($guest->{element});
    my %tpm = tpm_report($guest, sub { });
    my $answer = ask_cluster('check', %tpm);
    my $has_run = ($answer->{since} // 0) > 0;
    my $lacks_nvram = $has_run && $nvram ne '' && bounded(sub { print -e $nvram ? '' : 'missing' });
    return (
        $answer->{tpm} ? [$tpm{path} // '', $answer->{tpm}] : (),
        $lacks_nvram ? [$nvram, "its UEFI variables ($nvram) are missing"] : (),
    );
}

# Leaves out what may differ between hosts, such as CPU pinning or the address of a console.
sub essential_parts {
    my ($guest) = @_;
    my $domain = $guest->{element};
    return (
        name => $guest->{name},
        UUID => $guest->{uuid},
        memory => memory_bytes($domain),
        CPUs => (text_at($domain, 'vcpu') || 1) . ' ' . text_at($domain, 'cpu/model'),
        disks => attributes_at($domain, 'devices/disk/source', qw(file dev name pool volume)),
        interfaces => lc(attributes_at($domain, 'devices/interface/mac', 'address')) . ' '
            . attributes_at($domain, 'devices/interface/source', qw(bridge network)),
    );
}

sub attributes_at {
    my ($domain, $path, @names) = @_;
    my @values = map { @{ $_->{attributes} }{@names} } elements_at($domain, $path);
    return join ' ', grep { defined } @values;
}

sub memory_bytes {
    my ($domain) = @_;
    my $unit = lc(attributes_at($domain, 'memory', 'unit') || 'KiB');
    my ($count) = text_at($domain, 'memory') =~ /^(\d+)\z/ or return '';
    return $count * ($unit =~ /^.b\z/ ? 1000 : 1024)**index('bkmgtpe', substr $unit, 0, 1);
}

1;
