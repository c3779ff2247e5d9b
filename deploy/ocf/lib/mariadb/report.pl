# Turns what a copy knows about itself into its report (proof.pl). Pure. Licence: Apache-2.0.
# `$status` is that of client.pl, and `$state` that of copy-state.pl.
use strict;

# Returns the errant transactions: the last ones of their domains, if this server has written them
# while it was not the primary.
sub errant_of {
    my ($node, $status, $state) = @_;
    return '' if !defined $state->{legitimate} && ($state->{source} // $node) eq $node;
    my $known = history_of($state->{legitimate}, $status->{replayed});
    return history_of(grep { !contains($known, $_) }
        map { join '-', @$_ }
        grep { $_->[1] eq $status->{server_id} } gtids(position_of($status->{logged})));
}

# Returns the applied history without the errant transactions, whose numbers the primary uses too.
sub progress_of {
    my ($node, $status, $state) = @_;
    my %is_errant = map { $_ => 1 } split /,/, errant_of($node, $status, $state);
    return history_of(%is_errant ? $state->{legitimate} : (),
        grep { !$is_errant{$_} } split /,/, $status->{applied});
}

# Returns { report, is_applying, fault }. `received` is undef while it is unknown, and `fault` says
# why the received transactions cannot be applied.
sub compose_report {
    my ($node, $record, $status, $state, %found) = @_;
    my ($received, $fault) = @found{qw(received fault)};
    my $errant = errant_of($node, $status, $state);
    my $applied = progress_of($node, $status, $state);
    my $has_backlog = !defined $received || !contains(all_up_to($applied), $received);
    $fault ||= "it has errant transactions ($errant)" if $has_backlog && $errant ne '';
    $fault ||= "its SQL thread fails with error $found{error}" if $has_backlog && $found{error};
    my @replayable = ($status->{replayed}, $fault ? () : $received);
    my $is_on_branch = $state->{relay} && $state->{source} eq $record->{primary}
        && $state->{followed} == $record->{generation};
    # The last primary may have been made writable by hand, so all that it has counts
    my $has = history_of($node eq $record->{primary} ? $status->{applied} : $applied,
        @replayable, $is_on_branch && all_up_to(@replayable));
    my $report = {
        generation => $record->{generation},
        id => $status->{server_id},
        followed => $state->{followed},
        has => $has,
        bound => scalar bound($node, $record, $status, $state),
        errant => $errant || undef,
    };
    return { report => $report, is_applying => $has_backlog && !$fault, fault => $fault };
}

sub bound {
    my ($node, $record, $status, $state) = @_;
    if ($record->{primary} eq $node) {
        return $state->{elected} >= $record->{generation} ? position_of($status->{applied}) : undef;
    }
    return undef if !defined $state->{source};
    return '' if $state->{source} ne $record->{primary};
    return ($state->{relay} // '') eq 'open' ? undef : $state->{floor};
}

1;
