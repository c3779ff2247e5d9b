# Keeps the definition with which a guest has last run on this host, until the cluster has recorded
# the end of that run. For the agent and libvirt's hook. Licence: Apache-2.0.
#
# A run is `seen` once the cluster has recorded it, and `unseen` before, as after a start by hand.
use strict;

our ($LASTING, $RUN);

sub last_files {
    return map { "$_/$_[0].last" } $RUN, $LASTING;
}

# Returns `seen` or `unseen`, or undef if no run is open.
sub open_run {
    return slurp("$RUN/$_[0].run");
}

# Opens a run, or brings the open one up to date. Returns false on failure, with the reason in $!.
sub note_run {
    my ($key, $guest, $kind) = @_;
    $kind //= open_run($key) // 'unseen';
    my $is_open = store("$RUN/$key.run", $kind);
    return keep_last_run($key, $guest, $kind) && $is_open;
}

# Does nothing without an open run, because libvirt also reports the end of a start that has failed.
sub close_run {
    my ($key, $guest) = @_;
    my $kind = open_run($key) // return;
    keep_last_run($key, $guest, $kind) if $guest;
    unlink "$RUN/$key.run";
}

sub keep_last_run {
    my ($key, $guest, $kind) = @_;
    my @failed = grep { !store_private($_, "$kind\n$guest->{xml}", 1) } last_files($key);
    # An older definition must not stand for this one
    { local $!; unlink @failed }
    return !@failed;
}

# Returns the guest with `is_unseen` and `noted_at` (in seconds), or undef.
sub last_run {
    my ($file) = grep { -e } last_files($_[0]) or return undef;
    my ($kind, $xml) = split /\n/, slurp($file) // '', 2;
    my $guest = eval { parse_domain($xml) } // return undef;
    return { %$guest, is_unseen => $kind ne 'seen', noted_at => (stat $file)[9] };
}

sub forget_run {
    unlink "$RUN/$_[0].run", last_files($_[0]);
}

1;
