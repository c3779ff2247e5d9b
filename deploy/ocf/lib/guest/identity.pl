# Finds out which guest a resource is, also without its file, and finds that guest's processes.
# Nothing here calls libvirt. Licence: Apache-2.0.
use strict;

our ($ROOT, $LASTING, $RUN);
my $STATUS_DIRECTORY = "$ROOT/run/libvirt/qemu";
my $definition;

sub resource_id {
    return ($ENV{OCF_RESOURCE_INSTANCE} // 'default') =~ s{/}{_}gr;
}

sub primitive_id {
    return resource_id() =~ s/:\d+\z//r;
}

sub own_key {
    return key_of(parameter('config'));
}

# Returns the guest of the file `config`, or { error }. The file may be on a disk that hangs.
sub definition {
    return $definition if $definition;
    my $path = parameter('config');
    my ($code, $xml) = in_child(least(left_ms() / 4, 5_000), sub {
        my $text = slurp($path);
        print $text // $!;
        return defined $text ? 0 : 1;
    });
    return $definition = { error => "$path cannot be read: " . ($xml || 'its disk hangs') }
        if $code // 1;
    return $definition = eval { parse_domain($xml) }
        // { error => "$path is no domain XML: " . $@ =~ s/\n//r };
}

# Returns libvirt's status of each guest that carries the mark of a migration of this resource.
sub marked_guests {
    return grep { $_ && $_->{mark} && ($_->{mark}{key} // '') eq own_key() }
        map { eval { parse_domain($_) } } grep { index($_, own_key()) >= 0 }
        map { slurp("$STATUS_DIRECTORY/$_") // () } grep { /\.xml\z/ } names_in($STATUS_DIRECTORY);
}

# Returns the definition with which libvirt runs the guest, or undef.
sub live_definition {
    my ($name) = @_;
    return scalar eval { parse_domain(slurp("$STATUS_DIRECTORY/$name.xml") // '') };
}

sub known_guests {
    return read_record(own_key()) // (), definition()->{error} ? () : definition(), marked_guests();
}

# A host that has never read the file does not know the guest's name, so any guest of libvirt that
# belongs to no other resource may be this one. Returns that doubt as a text, or undef.
sub identity_doubt {
    return undef if my @known = known_guests();
    # This resource may have a record under its former `config`
    my %is_other = map { $_->{name} => 1 } grep { $_->{resource} ne primitive_id() } all_records();
    my @names = sort grep { !$is_other{$_} } map { $_->{name} } map { qemu_process($_) // () }
        map { (slurp("$STATUS_DIRECTORY/$_") // '') =~ /^(\d+)/ }
        grep { /\.pid\z/ } names_in($STATUS_DIRECTORY);
    return undef if !@names;
    return definition()->{error} . ", so the running guest $names[0] may be this one: "
        . 'correct config, or provide the file and clean up';
}

# Returns the names under which the guest may run here: the file may be gone, or edited.
sub guest_names {
    my @known = known_guests();
    return map { $_->{name} } @known if @known;
    # One coincidence could be a typo
    return grep { parameter('config') =~ m{/\Q$_\E\.xml\z} } resource_id();
}

# Returns { name, uuid, pid, started } for each QEMU process of the guest.
sub guest_processes {
    my %is_own = map { $_ => 1 } guest_names();
    # An emulator may have any name
    my @named = map { (slurp("$STATUS_DIRECTORY/$_.pid") // '') =~ /^(\d+)/ } keys %is_own;
    my @found = grep { $is_own{ $_->{name} } }
        qemu_processes(), map { qemu_process($_) // () } @named;
    my %seen;
    return grep { !$seen{ $_->{pid} }++ } @found, remembered_processes();
}

sub remembered_processes {
    return grep { is_alive($_) }
        map { +{ /(\w+)=(.*)/g } } split /\n\n/, slurp(processes_file()) // '';
}

# Reads the arguments of no other process, because that blocks while a process waits for a disk.
sub qemu_processes {
    return map { qemu_process($_) // () }
        grep { /^\d+\z/ && (slurp("/proc/$_/comm") // '') =~ /^(?:qemu|kvm)/ } names_in('/proc');
}

sub qemu_process {
    my ($pid) = @_;
    my $stat = process_stat($pid) // return undef;
    my $words = slurp("/proc/$pid/cmdline") // '';
    # QEMU doubles a comma in a value
    my ($name) = $words =~ /\0-name\0guest=((?:[^,\0]|,,)+)/ or return undef;
    my $uuid = $words =~ /\0-uuid\0([^\0]+)/ ? plain_uuid($1) : '';
    return { name => $name =~ s/,,/,/gr, uuid => $uuid, pid => $pid, started => $stat->{started} };
}

sub process_stat {
    my ($rest) = (slurp("/proc/$_[0]/stat") // '') =~ /.*\) (.*)/s or return undef;
    my @fields = split ' ', $rest;
    return { state => $fields[0], threads => $fields[17], started => $fields[19] };
}

# The main thread of a killed QEMU is a zombie while another thread still waits for the disk.
sub is_alive {
    my ($process) = @_;
    my $stat = process_stat($process->{pid}) // return 0;
    return $stat->{started} eq $process->{started}
        && ($stat->{state} ne 'Z' || $stat->{threads} > 1);
}

sub is_frozen {
    my $stat = process_stat($_[0]{pid}) // return 0;
    return $stat->{state} eq 'T';
}

sub processes_file {
    return "$RUN/" . own_key() . '.processes';
}

# Call with the running processes. An exiting process no longer shows its arguments.
sub remember_processes {
    my (@processes) = @_;
    my ($pid_file, $link) = map { "$RUN/" . resource_id() . ".$_" } qw(pid status);
    return unlink processes_file(), $pid_file, $link if !@processes;
    my @texts = map { my $one = $_; join '', map { "$_=$one->{$_}\n" } sort keys %$one } @processes;
    store(processes_file(), join "\n", @texts) && store($pid_file, "$processes[0]{pid}\n")
        or log_line("$RUN: $!");
    my $status = "$STATUS_DIRECTORY/$processes[0]{name}.xml";
    return if (readlink($link) // '') eq $status;
    unlink $link;
    symlink $status, $link;
}

# Tells the hook, and later calls without the file, that this is the resource's guest.
sub record_guest {
    my ($guest) = @_;
    # Somebody may run the agent by hand
    return if manager_says('on_node') eq '' || !$ENV{OCF_RESOURCE_INSTANCE};
    my $resource = primitive_id();
    my $text = format_record({ %$guest, resource => $resource, node => manager_says('on_node') });
    store("$RUN/" . own_key(), $text) or log_line("$RUN: $!");
    store("$LASTING/" . own_key(), $text, 1) or log_line("$LASTING: $!");
    install_hook();
}

1;
