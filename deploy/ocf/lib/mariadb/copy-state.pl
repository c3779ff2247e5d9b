# The durable state of this copy, in the file quorate-state of its data directory:
#   source, host  the primary (perhaps this node) to which it may have confirmed commits
#   followed      that primary's generation
#   floor         a position that covers every confirmed commit that the relay log may lack
#   relay         `open` while the relay log may grow, `closed` once `floor` covers it, and absent
#                 while it must not be read
#   linked        the incarnation of the server that was last connected to the source
#   reported      the generation in which it must not receive again; reported_ms: since when
#   elected       the last generation that it has recorded, or tried to
#   dropped       the generation whose unconfirmed commits crash recovery was told to drop
#   logged_from   the position since which its binary log also has the replicated transactions
#   legitimate    its history when it last was the primary, or was compared with the primary's.
#                 Absent while it is the primary
#   members       the server ids of the other copies
#   reclones      the attempts of reclone.pl
#   scan_*        the progress of relay-log.pl
# A restore brings back an old state. The seal detects it, by file times that no tool can set.
# Licence: Apache-2.0.
use strict;

my $state;

sub copy_state {
    return $state if $state;
    my $path = data_file('quorate-state');
    my $text = owned_text($path);
    # A blank state would replace the file, and forget a relay log that has confirmed commits
    die "cannot read $path\n" if $text eq '' && -f $path && -s _;
    my $stored = parse_fields($text);
    my $is_intact = $stored->{seal} && $stored->{seal} eq seal();
    my %blank = (followed => 0, elected => 0, dropped => 0, reported => -1);
    return $state = { %blank, $is_intact ? %$stored : () };
}

sub save_state {
    my (%changes) = @_;
    my %next = (%{ copy_state() }, %changes);
    return if format_fields(\%next) eq format_fields($state);
    if (!$next{seal}) {
        write_durably('quorate-seal', '');
        $next{seal} = seal();
    }
    write_durably('quorate-state', format_fields(\%next) . "\n");
    %$state = %next;
}

# Returns the change time of a file that is never changed, and the birth time of InnoDB's data.
sub seal {
    my @files = grep { -e } map { data_file($_) } qw(quorate-seal ibdata1);
    return '' if !@files;
    my ($changed, @others) = split ' ', must_run('stat', '-Lc', '%.9Z %.9W', @files) =~ tr/,/./r;
    return "$changed/$others[-1]";
}

sub write_durably {
    my ($name, $text) = @_;
    my $path = data_file($name);
    my $file = create_file("$path.new");
    print $file $text;
    close $file or die "cannot write $path.new: $!\n";
    sync_files("$path.new");
    rename_file("$path.new", $path);
    sync_files(parameter('datadir'));
}

1;
