# Checks a disk's paths with EMC PowerPath. Licence: Apache-2.0.
#
# Needs agent.pl, and the agent's `powermt` parameter, which names the PowerPath command.
use strict;

our ($OCF_ERR_GENERIC, $OCF_ERR_INSTALLED);

# Depending on its release, PowerPath prints the driver name (qla2xxx, lpfc) or the adapter name.
my $ADAPTER = qr/\b(?:qla|qlogic|lpfc|emulex)/i;
my $CANNOT_RUN = 127;

sub require_powermt {
    my $powermt = parameter('powermt');
    my @places = $powermt =~ m{/} ? $powermt : map { "$_/$powermt" } split /:/, $ENV{PATH} // '';
    finish($OCF_ERR_INSTALLED, "$powermt is not installed") if !grep { -f $_ && -x _ } @places;
}

# Fails the action if no path to the mount's disk is alive.
sub check_power_paths {
    my ($mount) = @_;
    my $powermt = parameter('powermt');
    my ($disk) = $mount->{source} =~ m{([^/]*?)\d*\z};
    my $limit_ms = left_ms();
    my ($code, $text) = run_program($limit_ms, $powermt, 'display', "dev=$disk");
    finish($OCF_ERR_GENERIC, "$powermt does not answer: given up after $limit_ms ms")
        if !defined $code;
    finish($OCF_ERR_INSTALLED, "$powermt cannot be run: $text") if $code == $CANNOT_RUN;
    my @paths = grep { /$ADAPTER/ } split /\n/, $text;
    return if grep { !/\bdead\b/i } @paths;
    my $count = @paths;
    finish($OCF_ERR_GENERIC, "no path to $disk is alive: $count dead") if $count > 0;
    my ($said) = grep { /\S/ } reverse split /\n/, $text;
    finish($OCF_ERR_GENERIC, "there is no path to $disk" . (defined $said ? ": $said" : ''));
}

1;
