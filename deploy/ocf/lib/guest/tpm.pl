# The state of a guest's emulated TPM, for the agent and libvirt's hook. Licence: Apache-2.0.
#
# libvirt deletes the state when a transient guest without `persistent_state` ends or is refused,
# and version 9 also on the target of a failed migration. The hook runs before that, and makes a
# copy. A stamp, which the cluster records, tells the current state from an older one.
#
# /var/lib/libvirt/swtpm/UUID/tpm2                 the state, unless <source> names another path
# /var/lib/libvirt/swtpm/UUID/tpm2.quorate-stamp   a number that each start, move and stop raises
# /var/lib/libvirt/swtpm/UUID.quorate-copy.tar     both; it is shared if the state is
#
# The state is a secret. Its disk may hang, so call the functions below `tpm_of` in a child process.
use strict;

our ($ROOT, $RUN);
my $STAMP = '.quorate-stamp';
my $TAR_MS = 5_000;

sub tpm_backend {
    my ($backend) = grep { ($_->{attributes}{type} // '') eq 'emulator' }
        $_[0]{element} ? elements_at($_[0]{element}, 'devices/tpm/backend') : ();
    return $backend;
}

# Adds the attribute to a definition's text.
sub with_persistent_state {
    my ($xml) = @_;
    return $xml =~ s{<backend(\s[^>]*?)(?=/?>)}{
        my $attributes = $1;
        $attributes =~ /\stype\s*=\s*["']emulator["']/
            ? "<backend persistent_state='yes'"
                . $attributes =~ s/\spersistent_state\s*=\s*(?:"[^"]*"|'[^']*')//r
            : "<backend$attributes";
    }ger;
}

# Returns { directory, names, copies }, or undef if the guest has no state in files.
sub tpm_of {
    my ($guest) = @_;
    my $backend = tpm_backend($guest) // return undef;
    my $uuid = dashed_uuid($guest->{uuid}) // return undef;
    my ($source) = map { $_->{attributes}{path} // () } elements_at($backend, 'source');
    return undef if ($source // '') =~ m{^/dev/};
    my $tree = ($source // "$ROOT/var/lib/libvirt/swtpm/$uuid") =~ s{/+\z}{}r;
    my %of_version = ('2.0' => 'tpm2', '1.2' => 'tpm1.2');
    my @usual = $of_version{ $backend->{attributes}{version} // '' } // qw(tpm2 tpm1.2);
    my ($directory, @names) = defined $source ? $tree =~ m{(.*)/(.*)} : ($tree, @usual);
    return undef if !@names;
    # The second copy is for a disk that is full
    my @copies = map { "$_.quorate-copy.tar" } $tree, "$RUN/$uuid";
    return { directory => $directory, names => \@names, copies => \@copies };
}

# Returns the name of the state and its main file, or nothing if there is no state.
sub find_state {
    my ($tpm) = @_;
    for my $name (@{ $tpm->{names} }) {
        my $path = "$tpm->{directory}/$name";
        my ($main) = grep { -f && -s } $path,
            map { "$path/$_" } grep { /^tpm.*\.permall\z/ } names_in($path);
        return ($name, $main) if $main;
    }
    return ();
}

# Returns the facts about the state that the cluster judges. None reveals its content.
sub tpm_facts {
    my ($tpm) = @_;
    my ($name, $main) = find_state($tpm);
    return (tpm => 'missing', path => "$tpm->{directory}/$tpm->{names}[0]") if !$main;
    my $path = "$tpm->{directory}/$name";
    my $stamp = (slurp("$path$STAMP") // '') =~ /^(\d{1,15})$/ ? $1 : 0;
    my ($bytes, $modified) = (stat $main)[7, 9];
    # Every host sees the same ctime on shared storage, and no copy keeps it
    my $origin = (stat "$path$STAMP")[10] // 0;
    return (tpm => 'present', path => $path, stamp => $stamp, origin => $origin,
        signature => "$stamp-$modified-$bytes");
}

# Writes a stamp above `$floor`.
sub renew_stamp {
    my ($tpm, $floor) = @_;
    my %facts = tpm_facts($tpm);
    return if $facts{tpm} ne 'present';
    my ($stamp) = sort { $b <=> $a } $floor + 1, $facts{stamp} + 1;
    store("$facts{path}$STAMP", "$stamp\n", 1) && sync_path($tpm->{directory})
        or die "$facts{path}$STAMP: $!\n";
}

# Returns the content of the state's main file, or ''.
sub state_content {
    my (undef, $main) = find_state($_[0]) or return '';
    return slurp($main) // '';
}

# Keeps the previous copy unless the new one is complete.
sub save_state {
    my ($tpm) = @_;
    my ($name, $main) = find_state($tpm) or return;
    my $directory = $tpm->{directory};
    my %members = map { $_ => 1 } $name, substr($main, length "$directory/"),
        (map { "$name/$_" } grep { /^tpm/ } names_in("$directory/$name")),
        grep { -e "$directory/$_" } "$name$STAMP";
    umask 077;
    my $failure;
    for my $copy (@{ $tpm->{copies} }) {
        my @create = (qw(--create --no-recursion --file), "$copy.$$", '--directory', $directory);
        $failure = tar_failure(@create, '--', sort keys %members)
            // (sync_path("$copy.$$") && rename("$copy.$$", $copy) ? undef : "$copy: $!");
        return unlink grep { $_ ne $copy } @{ $tpm->{copies} } if !defined $failure;
        unlink "$copy.$$";
    }
    die "the state of the TPM cannot be copied: $failure\n";
}

# Never replaces a state.
sub restore_state {
    my ($tpm) = @_;
    return if my @found = find_state($tpm);
    my ($copy) = grep { -s } reverse @{ $tpm->{copies} } or return;
    my $directory = $tpm->{directory};
    my $staged = "$directory/.quorate-restore-$$";
    umask 0;
    mkdir $directory, 0711;
    mkdir $staged, 0700 or die "$staged: $!\n";
    my $failure = tar_failure('--extract', '--file', $copy, '--directory', $staged);
    my @names = defined $failure ? () : grep { !/\Q$STAMP\E\z/ } names_in($staged);
    for my $name (@names) {
        # The stamp comes first. One that has outlasted its state must not vouch for this copy
        my ($own, $present) = map { "$_/$name$STAMP" } $staged, $directory;
        if ((slurp($own) // '') ne (slurp($present) // '')) {
            rename $own, $present or unlink $present;
        }
        my ($from, $to) = map { "$_/$name" } $staged, $directory;
        if (!-d $from) { link $from, $to or -e $to or rename $from, $to }
        elsif (!rename $from, $to) { link "$from/$_", "$to/$_" for names_in($from) }
    }
    run_program($TAR_MS, qw(rm -rf --), $staged);
    die "the state of the TPM cannot be restored: $failure\n" if defined $failure;
}

sub tar_failure {
    my ($code, $text) = run_program($TAR_MS, qw(tar --numeric-owner --force-local), @_);
    return ($code // 1) == 0 ? undef : $text =~ s/\n.*//sr || 'its disk hangs';
}

1;
