# Decides whether a copy has every acknowledged commit. Pure. Licence: Apache-2.0.
#
# The record names the last primary, its standbys, and a `floor`: the primary's position when the
# record was written. A commit beyond the floor was acknowledged only after it was on the disks of
# the primary and of one standby. So a copy is complete if it contains the floor, and either
#   - everything that the last primary has, or
#   - everything that each standby may have confirmed to that primary.
# The next primary has applied all of that before it writes the next record, so its floor covers
# all earlier generations, even if its promotion is then cut short.
#
# The evidence is one report for each copy. A copy reports only after it has stopped receiving, and
# never receives again in that generation, so a report cannot become false:
#   generation  of the record that the report answers
#   has         the history that the copy has applied, or has received and can apply
#   bound       a position beyond which it has confirmed nothing. Absent if the copy cannot know
#               that, as after a restore
#   followed    the last generation in which it was the primary, or followed the primary
#   errant      transactions that it has written while it was not the primary
use strict;

# `$reports` has the reports of the record's generation, by node. `$nodes` lists all servers.
sub is_complete {
    my ($node, $record, $reports, $nodes) = @_;
    my $has = $reports->{$node}{has} // return 0;
    if (!$record->{generation}) {
        return !(grep { !$reports->{$_} } @$nodes) && has_most($node, $reports);
    }
    return is_furthest($node, $reports) if $record->{mode} eq 'async';
    return 0 if !contains($has, $record->{floor});
    my @bounds = map { $reports->{$_} && $reports->{$_}{bound} } standbys_of($record);
    return 1 if @bounds && !(grep { !defined } @bounds) && contains($has, @bounds);
    my $primary = $reports->{ $record->{primary} } // return 0;
    # A primary that lacks something that it once had was rolled back, as to a snapshot
    return defined $primary->{bound}
        && contains($primary->{has}, $record->{floor}, @bounds)
        && contains($has, $primary->{bound});
}

# True if all other reporting copies could follow this one without losing a transaction.
sub has_most {
    my ($node, $reports) = @_;
    return contains($reports->{$node}{has}, map { position_of($_->{has}) } values %$reports);
}

sub is_furthest {
    my ($node, $reports) = @_;
    my $own = $reports->{$node};
    my $count = transaction_count($own->{has});
    return !grep {
        ($_->{followed} <=> $own->{followed} || transaction_count($_->{has}) <=> $count) > 0
    } grep { defined $_->{has} } values %$reports;
}

# Returns the value of ID-promotion-wait when no copy is complete.
sub missing_evidence {
    my ($record, $reports, $nodes) = @_;
    my @needed = $record->{generation} ? ($record->{primary}, standbys_of($record)) : @$nodes;
    my @absent = grep { !$reports->{$_} } @needed;
    return 'missing:' . join(',', sort @absent) if @absent;
    return 'unknown:the servers have conflicting transactions' if !$record->{generation};
    return "unknown:the data of $record->{primary} was replaced, and no replica is proven complete";
}

sub standbys_of {
    my ($record) = @_;
    return split /,/, $record->{standbys} // '';
}

1;
