# Schedules the probes, and judges whether a network's routers and peers answer. Licence:
# Apache-2.0.
#
# The routers of a network are one group, and its peers another. A group gets one probe per
# interval, which goes to the member that answered last. Silence takes a number of probes that were
# sent and not answered, and not only time. So a pause of this process is never silence.
use strict;
use warnings;

our ($PROBE_INTERVAL_MS, $SILENCE_MS);

# The time for an answer, after which a probe is repeated.
my $RETRY_MS = 100;
# With a loss of 20 % in each direction, this many misses in a row happen once in 27,000 intervals.
my $MISSES = 10;
# A group that was silent for lack of a link is still silent after this many misses.
my $MISSES_AFTER_DOWN = 3;
# The budget of a network for probes beyond the regular ones. Without any, a verdict takes longer.
my ($RETRIES_MAX, $RETRIES_PER_SECOND) = (24, 3);

# By interface and network. Readings that differ only in `nic` share one.
my %probers;

# Starts, updates and ends the probers after a scan.
sub follow_networks {
    my ($networks, $now_ms) = @_;
    my %next;
    for my $network (grep { $_->{link} eq 'up' } @$networks) {
        my $key = join(' ', $network->{card}{index}, @{$network}{qw(bits network)});
        $next{$key} //= update_prober($probers{$key}, $network, $now_ms);
        $network->{prober} = $next{$key};
    }
    %probers = %next;
}

sub update_prober {
    my ($prober, $network, $now_ms) = @_;
    $prober //= { groups => {}, retries => $RETRIES_MAX, refilled_ms => $now_ms };
    my $groups = $prober->{groups};
    for my $kind (qw(routers peers)) {
        my $group = update_group(delete $groups->{$kind}, $network, $kind, $now_ms);
        $groups->{$kind} = $group if $group;
    }
    @{$prober}{qw(card sender)} = @{$network}{qw(card sender)};
    listen_for($prober, map { @{ $network->{$_} } } qw(routers peers));
    return $prober;
}

# A group has `members`, the preferred one first, and `verdict`, which is undef at first.
sub update_group {
    my ($group, $network, $kind, $now_ms) = @_;
    my @members = @{ $network->{$kind} } or return undef;
    my %is_member = map { $_ => 1 } @members;
    my @kept = $group ? grep { $is_member{$_} } @{ $group->{members} } : ();
    return $group if @kept == @members && @kept == @{ $group->{members} };
    my %is_kept = map { $_ => 1 } @kept;
    return {
        kind => $kind,
        members => [@kept, grep { !$is_kept{$_} } @members],
        is_member => \%is_member,
        was_down => $network->{was_down},
        misses => 0,
        others_tried => 0,
        answered_ms => $now_ms,
        sent_ms => $now_ms,
        due_ms => $now_ms,
    };
}

# Returns 'answers', 'silent' or 'none', or undef if it is not known yet.
sub verdict_on {
    my ($network, $kind) = @_;
    my $exists = $kind eq 'routers' ? $network->{has_router} : @{ $network->{peers} };
    return 'none' if !$exists;
    return 'silent' if $network->{link} ne 'up';
    my $group = $network->{prober}{groups}{$kind} // return 'none';
    return $group->{verdict};
}

# Returns the reason why probes have lately not been sent, or undef.
sub sending_trouble {
    my @groups = map { values %{ $_->{groups} } } values %probers;
    my ($trouble) = sort map { $_->{trouble} // () } @groups;
    return $trouble;
}

# Sends the probes that are due. Returns the time of the next call, and whether there is news.
sub probe_neighbours {
    my ($now_ms) = @_;
    my ($due_ms, $has_changed);
    for my $prober (values %probers) {
        my $is_read;
        for my $group (values %{ $prober->{groups} }) {
            if ($group->{due_ms} <= $now_ms) {
                credit_answers($prober) if !$is_read++;
                $has_changed = 1 if step($prober, $group, $now_ms);
            }
            $due_ms = $group->{due_ms} if !defined $due_ms || $group->{due_ms} < $due_ms;
        }
    }
    return ($due_ms, $has_changed);
}

# Answers wait in the socket until a group is due, so they cause no wake-up.
sub credit_answers {
    my ($prober) = @_;
    for my $answer (read_answers_of($prober)) {
        for my $group (values %{ $prober->{groups} }) {
            $group->{answer} = $answer if $group->{is_member}{ $answer->[0] };
        }
    }
}

# Judges the previous probe, and sends the next if it is time. Returns true if there is news.
sub step {
    my ($prober, $group, $now_ms) = @_;
    my ($verdict, $trouble) = @{$group}{qw(verdict trouble)};
    my $was_waiting = delete $group->{is_waiting};
    if (my $answer = delete $group->{answer}) {
        note_answer($group, @$answer);
    } elsif ($was_waiting) {
        $group->{misses} += 1;
        delete $group->{mac};
    }
    $group->{verdict} = 'silent' if $group->{misses} && is_silent($group, $now_ms);
    my $regular_ms = $group->{regular_ms} // $now_ms;
    if ($now_ms >= $regular_ms) {
        $group->{regular_ms} = next_multiple($now_ms + $RETRY_MS, $PROBE_INTERVAL_MS);
        send_round($prober, $group, $now_ms);
    } elsif (needs_retry($group) && take_retry($prober, $now_ms)) {
        send_round($prober, $group, $now_ms);
    } else {
        my $verdict_ms = $group->{answered_ms} + $SILENCE_MS;
        my $is_sooner = $verdict_ms > $now_ms && $verdict_ms < $regular_ms;
        $group->{due_ms} = $is_sooner ? $verdict_ms : $regular_ms;
    }
    return ($verdict // '') ne ($group->{verdict} // '')
        || ($trouble // '') ne ($group->{trouble} // '');
}

sub note_answer {
    my ($group, $member, $mac) = @_;
    my $members = $group->{members};
    @$members = ($member, grep { $_ ne $member } @$members) if $members->[0] ne $member;
    @{$group}{qw(verdict mac misses others_tried was_down answered_ms)}
        = ('answers', $mac, 0, 0, 0, $group->{sent_ms});
}

sub is_silent {
    my ($group, $now_ms) = @_;
    return $group->{misses} >= $MISSES_AFTER_DOWN if $group->{was_down};
    return is_exhausted($group) && $now_ms - $group->{answered_ms} >= $SILENCE_MS;
}

sub is_exhausted {
    my ($group) = @_;
    return $group->{misses} >= $MISSES && $group->{others_tried} >= $#{ $group->{members} };
}

sub needs_retry {
    my ($group) = @_;
    return $group->{misses} && ($group->{verdict} // '') ne 'silent' && !is_exhausted($group);
}

sub take_retry {
    my ($prober, $now_ms) = @_;
    my $seconds = ($now_ms - $prober->{refilled_ms}) / 1000;
    my $retries = $prober->{retries} + $seconds * $RETRIES_PER_SECOND;
    $retries = $RETRIES_MAX if $retries > $RETRIES_MAX;
    my $is_granted = $retries >= 1;
    @{$prober}{qw(retries refilled_ms)} = ($is_granted ? $retries - 1 : $retries, $now_ms);
    return $is_granted;
}

# Probes the preferred member. After misses the others get their turns: beside it at first, so that
# dead members take no attempts from a live one, and then in its place.
sub send_round {
    my ($prober, $group, $now_ms) = @_;
    my ($members, $misses) = @{$group}{qw(members misses)};
    my @turns = (0);
    if ($misses && @$members > 1) {
        my $other = 1 + $group->{others_tried} % $#$members;
        if (($group->{verdict} // '') eq 'silent') {
            @turns = ($misses % @$members);
        } elsif ($misses >= $MISSES) {
            @turns = ($other);
        } elsif ($misses % 2 == 0 && take_retry($prober, $now_ms)) {
            push @turns, $other;
        }
    }
    for my $turn (@turns) {
        my $is_peer = $group->{kind} eq 'peers';
        my $error = send_probe($prober, $members->[$turn], $group->{mac}, $is_peer);
        return note_failure($prober, $group, $error, $now_ms) if defined $error;
        $group->{others_tried} += 1 if $turn > 0;
    }
    delete @{$group}{qw(failing_ms trouble)} if defined $group->{failing_ms};
    # The clock is read again, because this process may have been paused since.
    @{$group}{qw(is_waiting sent_ms due_ms)} = (1, $now_ms, now_ms() + $RETRY_MS);
}

sub note_failure {
    my ($prober, $group, $error, $now_ms) = @_;
    $group->{failing_ms} //= $now_ms;
    $group->{trouble} = "no probe can be sent on $prober->{card}{name}: $error"
        if $now_ms - $group->{failing_ms} >= $SILENCE_MS;
    $group->{due_ms} = $group->{regular_ms};
}

1;
