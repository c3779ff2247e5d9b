# The files that the guest agent and libvirt's hook share. Licence: Apache-2.0.
#
# /var/lib/quorate-guests/KEY    a guest's record; the hook reads it at boot, before Quorate runs
# /run/quorate-guests/KEY        the same, for a host whose disk cannot be written
# /run/quorate-guests/KEY.start  the permit: this agent process has asked libvirt for a start
# /run/quorate-guests/KEY.step   the last step of a start or an arrival that the hook has seen
# /run/quorate-guests/KEY.run    the guest has begun to run here, and its end has not been noted
# /run/quorate-guests/KEY.last   the definition of that run (last-run.pl); also in /var/lib
# /run/quorate-guests/KEY.tpm    during a start: the state of the TPM before the boot
# /run/quorate-guests/KEY.xml    during a start: the definition with `persistent_state` for its TPM
# /run/quorate-guests/ID.pid     the QEMU process of resource ID, which the executor watches
# /run/quorate-guests/ID.status  a link to libvirt's status of that guest, which it watches too
#
# KEY stands for the parameter `config`, because the cluster stops a resource under the parameters
# with which it was found, and perhaps under a new id.
use strict;

# Tests move all these files.
our $ROOT = $ENV{QUORATE_GUESTS_ROOT} // '';
our ($LASTING, $RUN) = ("$ROOT/var/lib/quorate-guests", "$ROOT/run/quorate-guests");
my @FIELDS = qw(name uuid resource node);
my $NAME_MAX = 200;

sub key_of {
    my ($config) = @_;
    return 'guest' . substr($config =~ s/([^\w-])/sprintf('%%%02x', ord $1)/ger, -$NAME_MAX);
}

sub slurp {
    my ($path) = @_;
    open(my $file, '<', $path) or return undef;
    local $/;
    return scalar <$file>;
}

sub names_in {
    my ($directory) = @_;
    opendir(my $handle, $directory) or return ();
    return grep { !/^\./ } readdir $handle;
}

# Replaces the file at once. Returns false on failure, with the reason in $!.
sub store {
    my ($path, $text, $must_last) = @_;
    return 1 if (slurp($path) // "\0") eq $text;
    my ($directory) = $path =~ m{(.*)/};
    mkdir $directory, 0755;
    my $staged = "$directory/.new-$$";
    open(my $file, '>', $staged) or return 0;
    my $is_written = (syswrite($file, $text) // -1) == length $text;
    if ($is_written && $must_last) { require IO::Handle; $is_written = $file->sync }
    if ($is_written && rename $staged, $path) {
        sync_path($directory) if $must_last;
        return 1;
    }
    { local $!; unlink $staged }
    return 0;
}

sub sync_path {
    require IO::Handle;
    open(my $handle, '<', $_[0]) or return 0;
    return $handle->sync;
}

# A definition may have passwords.
sub store_private {
    my $mask = umask 077;
    my $is_stored = store(@_);
    umask $mask;
    return $is_stored;
}

sub read_record {
    my ($key) = @_;
    my %record = (slurp("$RUN/$key") // slurp("$LASTING/$key") // '') =~ /^(\w+)=(.*)$/gm;
    return defined $record{name} ? { %record, key => $key } : undef;
}

sub all_records {
    my %keys = map { $_ => 1 } grep { /^guest[^.]*\z/ } map { names_in($_) } $RUN, $LASTING;
    return grep { defined } map { read_record($_) } sort keys %keys;
}

sub format_record {
    my ($record) = @_;
    return join '', map { "$_=" . ($record->{$_} // '') . "\n" } @FIELDS;
}

1;
