# Asks the policy-engine about the PVFS2 resource in the environment. Licence: Apache-2.0.
#
# The protocol is described in services/policy-engine/src/calls/attribute-calls.ts.
use strict;

our ($is_library, $ATTRIBUTES);

$is_library = 1;
require(__FILE__ =~ s{[^/]*\z}{../../tools/quorate-tool}r);

# Returns the words of the answer, or '' if there is none.
sub request {
    my ($verb, @words) = @_;
    my $line = join ' ', map { encoded($_) } 'storage', $verb, '', $ENV{OCF_RESOURCE_INSTANCE}, @words;
    my $answer;
    do {
        my $socket = connected($ATTRIBUTES);
        $answer = $socket ? said($socket, $line, int(left_ms() / 1000)) : '';
    } while ($answer eq '' && waits_for_restart());
    return $answer eq '' ? '' : map { decoded($_) } split ' ', $answer;
}

1;
