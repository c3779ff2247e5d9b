# Option parsing and exit handling shared by send_arp and send_ua. Licence: Apache-2.0.
use strict;
$^W = 1; # like `use warnings`, which takes longer to load than everything else

my ($program) = $0 =~ m{([^/]+)\z};
my $usage = '';

# Runs $code and exits: with 0 on success, or with 1 if it dies. $text is the usage message.
sub run_announcer {
    my ($text, $code) = @_;
    $usage = $text;
    exit 0 if eval { $code->(); 1 };
    print STDERR "$program: $@";
    exit 1;
}

sub misused {
    my ($reason) = @_;
    print STDERR "$program: $reason\n$usage";
    exit 2;
}

# Removes the options from @ARGV and returns them by letter. $numbers and $texts list the letters of
# the numeric and string options.
sub read_options {
    my ($numbers, $texts, %option) = @_;
    while (@ARGV && $ARGV[0] =~ /^-(.)(.*)\z/s) {
        my ($letter, $value) = ($1, $2);
        shift @ARGV;
        if ($letter eq 'h') {
            print $usage;
            exit 0;
        }
        misused("no such option: -$letter") if index("$numbers$texts", $letter) < 0;
        $value = shift @ARGV // misused("-$letter needs a value") if $value eq '';
        misused("-$letter needs a number: $value")
            if index($numbers, $letter) >= 0 && $value !~ /^\d{1,6}\z/;
        $option{$letter} = $value;
    }
    return %option;
}

# Sends the announcement $count times. Succeeds if at least one was sent.
sub announce_often {
    my ($announcement, $count, $interval_ms) = @_;
    my ($sent, $trouble) = (0, '');
    for my $round (1 .. $count) {
        my $reason = announce($announcement);
        if (defined $reason) {
            $trouble = $reason;
        } else {
            $sent += 1;
        }
        pause($interval_ms) if $round < $count;
    }
    die "it was not announced: $trouble\n" if $sent == 0;
}

1;
