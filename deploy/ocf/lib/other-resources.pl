# Recognizes the mounts of other file system resources. Part of file-system.pl. Licence: Apache-2.0.
use strict;

my $configured;

# Returns the given mounts that belong to other resources.
sub mounts_of_others {
    my (@mounts) = @_;
    my %is_known = map { $_->{id} => 1 } recorded_by_others(@mounts);
    return grep { $is_known{$_->{id}} || is_configured_for_other_agent($_) } @mounts;
}

# ocf:heartbeat:Filesystem leaves no record, so only the configuration can identify its mounts.
sub is_configured_for_other_agent {
    my ($mount) = @_;
    $configured //= [resources_of_other_agents()];
    return scalar grep {
        ($_->{directory} // '') =~ s{/+\z}{}r eq $mount->{directory}
            && (($_->{device} // '') eq parameter('device') || ($_->{options} // '') =~ /\br?bind\b/);
    } @$configured;
}

# Returns the parameters of each such resource, or an empty list if the cluster does not answer.
sub resources_of_other_agents {
    my $tools = $ENV{HA_SBIN_DIR} // return;
    my $path = '//primitive[@type="Filesystem"]';
    my $xml = look_up(sub { become("$tools/cibadmin", '--query', '--xpath', $path) }) // return;
    my @resources;
    while ($xml =~ m{<primitive( [^>]*[^/])>(.*?)</primitive>}gs) {
        my ($head, $body) = ($1, $2);
        my %primitive = xml_attributes($head);
        next if ($primitive{provider} // '') eq 'quorate' || $primitive{id} eq base_name();
        my @pairs = map { +{ xml_attributes($_) } } $body =~ /<nvpair( [^>]*)>/g;
        push @resources, { map { ($_->{name} // '') => $_->{value} } @pairs };
    }
    return @resources;
}

sub xml_attributes {
    my ($text) = @_;
    return $text =~ /([\w-]+)="([^"]*)"/g;
}

1;
