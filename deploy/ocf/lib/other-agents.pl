# Recognizes the unrecorded mounts of resources with another provider's Filesystem agent, by the
# cluster's configuration. Part of file-system.pl. Licence: Apache-2.0.
#
# A site's own agent leaves no record. A mount of ocf:heartbeat:Filesystem has none until
# file-system-guard has seen it, and after an upgrade that takes a monitor.
use strict;

my $configured;

# Returns the given mounts that belong to such resources.
sub configured_for_other_agents {
    my (@mounts) = @_;
    $configured //= [resources_of_other_agents()];
    my %is_their_place = map { $_ => 1 } map { ($_->{directory} // '') =~ s{/+\z}{}r } grep {
        ($_->{device} // '') eq parameter('device') || ($_->{options} // '') =~ /\br?bind\b/;
    } @$configured;
    return grep { $is_their_place{$_->{directory}} } @mounts;
}

# Returns the parameters of each such resource, or an empty list if the cluster does not answer.
sub resources_of_other_agents {
    my $tools = $ENV{HA_SBIN_DIR} // return;
    my $path = '//primitive[@type="Filesystem"]';
    # The first call on a busy node takes seconds, because the executor must load the tool.
    my ($code, $xml) = run_program(left_ms() / 2, "$tools/cibadmin", '--query', '--xpath', $path);
    return if ($code // 1) != 0;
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
