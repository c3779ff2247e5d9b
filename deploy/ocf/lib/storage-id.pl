# Serves an action of the PVFS2 agent of 0.7.0 that runs while the package is updated.
# Licence: Apache-2.0.
use strict;

exec($^X, __FILE__ =~ s{[^/]*\z}{pvfs2/storage-id.pl}r, @ARGV) or exit 1;
