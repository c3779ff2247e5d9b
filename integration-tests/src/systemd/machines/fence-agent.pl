#!/usr/bin/perl
# The fence agent for the test power switch (power-switch.ts), following FenceAgentAPI.md. It is
# installed as /usr/sbin/fence_test_power on the machines.
use strict;
use warnings;
use IO::Socket::INET;

my $LIMIT = 10;
my %NAMES = ("-o" => "action", "-a" => "ip", "-n" => "plug");
my %options = (action => "reboot", plug => "");

# Options come as arguments, or as lines on standard input
if (@ARGV) {
    while (defined(my $word = shift)) {
        if ($word =~ /^--(\w+)=(.*)/) { $options{$1} = $2 }
        elsif ($NAMES{$word}) { $options{ $NAMES{$word} } = shift }
        else { die "unknown option $word\n" }
    }
}
else {
    while (<STDIN>) { $options{$1} = $2 if /^(\w+)=(.*)/ }
    $options{plug} = $options{port} if exists $options{port}; # the older name
}

sub ask {
    my ($what) = @_;
    my $switch = IO::Socket::INET->new(PeerAddr => "$options{ip}:80", Timeout => $LIMIT)
        or die "the power switch does not answer: $@\n";
    alarm $LIMIT;
    print $switch "GET /$what/$options{plug} HTTP/1.0\r\n\r\n";
    my ($head, $text) = split /\r\n\r\n/, join("", <$switch>), 2;
    chomp $text;
    die "the power switch says: $text\n" unless $head =~ m{^HTTP/1.. 200};
    return $text;
}

sub must_be {
    my ($state) = @_;
    my $now = ask($state);
    die "$options{plug} is $now\n" unless $now eq $state;
}

my $action = $options{action};
if ($action eq "metadata") { print <DATA> }
elsif ($action eq "list") { print map { "$_,\n" } split /\n/, ask("list") }
elsif ($action eq "monitor") { ask("list") }
elsif ($action eq "on" || $action eq "off") { must_be($action) }
elsif ($action eq "reboot") { must_be("off"); ask("on") }
elsif ($action eq "status") {
    my $state = ask("status");
    print "Status: ", uc($state), "\n";
    exit 2 if $state ne "on";
}
else { die "no action $action\n" }

__DATA__
<?xml version="1.0" ?>
<resource-agent name="fence_test_power" shortdesc="Power switch of the tests">
<longdesc>Switches the machines of a test.</longdesc>
<parameters>
<parameter name="action" required="1">
<getopt mixed="-o, --action=[action]"/><content type="string" default="reboot"/>
<shortdesc lang="en">Fencing action</shortdesc>
</parameter>
<parameter name="ip" required="1">
<getopt mixed="-a, --ip=[address]"/><content type="string"/>
<shortdesc lang="en">Address of the switch</shortdesc>
</parameter>
<parameter name="plug" required="1">
<getopt mixed="-n, --plug=[name]"/><content type="string"/>
<shortdesc lang="en">Machine</shortdesc>
</parameter>
</parameters>
<actions>
<action name="on"/><action name="off"/><action name="reboot"/><action name="status"/>
<action name="list"/><action name="monitor"/><action name="metadata"/>
</actions>
</resource-agent>
