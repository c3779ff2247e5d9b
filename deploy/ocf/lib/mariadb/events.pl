# Runs the event scheduler only on the primary, because its events write despite read_only.
# Licence: Apache-2.0.
use strict;

my $STOP_EVENTS_MS = 2_000;

sub start_events {
    eval { query('set global event_scheduler = on') if are_events_configured(); 1 }
        or log_line("cannot start the event scheduler: $@");
}

# This fails if the scheduler is disabled. The events that run are ended with the other clients.
sub stop_events {
    eval { query('set global event_scheduler = off', limit_ms => $STOP_EVENTS_MS) };
}

sub are_events_configured {
    my $config = '--defaults-file=' . parameter('config');
    my $options = must_run(parameter('binary'), $config, '--print-defaults');
    my $is_on = 0;
    for (split ' ', "$options " . parameter('additional_parameters') =~ tr/'"//dr) {
        my ($prefix, $value) = /^--(?:loose[-_])?(?:(\w+)[-_])?event[-_]scheduler(?:=(.*))?\z/
            or next;
        $is_on = ($prefix // 'enable') eq 'enable' && ($value // 'on') =~ /^(?:on|1|true)\z/i;
    }
    return $is_on;
}

1;
