# Lists of MariaDB's global transaction ids: DOMAIN-SERVER-SEQUENCE, separated by commas.
# A position has the last transaction of each domain. A history, like @@gtid_binlog_state, has the
# last one of each domain and server, so it tells two branches apart. Licence: Apache-2.0.
use strict;

sub gtids {
    return map { [split /-/] } map { /\d+-[\d*]+-\d+/g } grep { defined } @_;
}

# Returns the furthest position in the given lists.
sub position_of {
    my %last;
    for my $gtid (grep { $_->[1] ne '*' } gtids(@_)) {
        my ($domain, undef, $sequence) = @$gtid;
        $last{$domain} = $gtid if !$last{$domain} || $sequence > $last{$domain}[2];
    }
    return join ',', map { join '-', @{ $last{$_} } } sort keys %last;
}

sub history_of {
    my %seen;
    return join ',', grep { !$seen{$_}++ } map { join '-', @$_ } gtids(@_);
}

# Returns a history with every transaction up to a position, whichever server wrote it.
sub all_up_to {
    return join ',', map { "$_->[0]-*-$_->[2]" } gtids(position_of(@_));
}

sub contains {
    my ($history, @positions) = @_;
    my @known = gtids($history);
    for my $gtid (gtids(@positions)) {
        my ($domain, $server, $sequence) = @$gtid;
        my @later = grep { $_->[0] == $domain && $_->[2] >= $sequence } @known;
        return 0 if !grep { $_->[1] eq '*' || $_->[1] eq $server } @later;
    }
    return 1;
}

sub transaction_count {
    my $count = 0;
    $count += $_->[2] for gtids(position_of(@_));
    return $count;
}

1;
