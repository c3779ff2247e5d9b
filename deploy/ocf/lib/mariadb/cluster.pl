# The MariaDB agent's state in the cluster: that of ../sync-state.sh, the promotion score, and the
# attribute ID-copy. That is `primary=GENERATION`, `replica=GENERATION`, or a report (proof.pl).
# A replica adds `errant`, `copying`, `attempts` or `diverged` (replica.pl).
# Licence: Apache-2.0.
use strict;

our $LIBRARY;
my $TOOLS = $ENV{HA_SBIN_DIR} // '/usr/sbin';
my $ID = ($ENV{OCF_RESOURCE_INSTANCE} // '') =~ s/:.*//r;
my $NO_SUCH_ATTRIBUTE = 105;
my $local_node;

sub local_node {
    return $local_node ||= manager_says('on_node') || must_run("$TOOLS/crm_node", '-n');
}

sub all_nodes {
    return split ' ', parameter('node_list');
}

sub host_of {
    my ($node) = @_;
    my @query = ('-l', 'forever', '-N', $node, '-n', "${ID}_mysql_master_IP", '-d', $node, '-Gq');
    return must_run("$TOOLS/crm_attribute", @query);
}

# The flag `--latest` rules out a stale answer.
sub read_record {
    my $text = sync_state('sync_read "$@" && echo "$sync_record"', @_);
    return { generation => 0, primary => '', mode => '', %{ parse_fields($text) } };
}

sub write_record {
    my ($record) = @_;
    sync_state('sync_write "$1"', format_fields($record));
}

sub is_loss_accepted {
    my ($record) = @_;
    my $script = 'sync_record=$1; if sync_is_loss_accepted; then echo yes; fi';
    return sync_state($script, format_fields($record)) eq 'yes';
}

# Returns the attribute ID-copy of all running copies, or that with another suffix, by node.
sub read_copies {
    my $name = "$ID-" . ($_[0] // 'copy');
    my ($code, $text) = run_program(left_ms(), "$TOOLS/attrd_updater", '-QA', '-n', $name);
    die "cannot read $name: $text\n" if !defined $code || ($code && $code != $NO_SUCH_ATTRIBUTE);
    my %values = $text =~ /host="([^"]*)" value="([^"]+)"/g;
    return { map { $_ => parse_fields($values{$_}) } keys %values };
}

sub publish_copy {
    my ($fields, $suffix) = @_;
    set_attribute("$ID-" . ($suffix // 'copy'), $fields && format_fields($fields));
}

sub has_any_report {
    my ($record) = @_;
    my @copies = values %{ read_copies() };
    return scalar grep { ($_->{generation} // -1) == $record->{generation} } @copies;
}

sub is_serving {
    my ($record, $copies) = @_;
    my $copy = $copies->{ $record->{primary} } // {};
    return ($copy->{primary} // -1) == $record->{generation};
}

# Either argument may be undef, which deletes it.
sub set_candidacy {
    my ($score, $wait) = @_;
    set_attribute("master-$ID", $score);
    sync_state(defined $wait ? ('sync_wait "$1"', $wait) : 'sync_end_wait');
}

sub has_score {
    my ($node) = @_;
    my @query = ('-l', 'reboot', '-N', $node, '-n', "master-$ID", '-d', '', '-Gq');
    return must_run("$TOOLS/crm_attribute", @query) =~ /^[1-9]/;
}

sub set_attribute {
    my ($name, $value) = @_;
    my $change = defined $value ? "--update=$value" : '--delete';
    must_run("$TOOLS/crm_attribute", '-l', 'reboot', '-n', $name, $change);
}

sub sync_state {
    my ($script, @arguments) = @_;
    return must_run('sh', '-c', qq{. "\$0"; $script}, "$LIBRARY/sync-state.sh", @arguments);
}

sub must_run {
    my ($code, $text) = run_program(left_ms(), @_);
    chomp $text;
    die "$_[0] timed out\n" if !defined $code;
    die(($text || "$_[0] exited with $code") . "\n") if $code != 0;
    return $text;
}

sub parse_fields {
    my ($text) = @_;
    return { $text =~ /(\w+)=(\S*)/g };
}

sub format_fields {
    my ($fields) = @_;
    return join ' ', map { "$_=$fields->{$_}" } grep { defined $fields->{$_} } sort keys %$fields;
}

1;
