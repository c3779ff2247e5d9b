# Usage: perl wal-tail.pl SEGMENT_FILE SEGMENT_START TIMELINE PAGE_BYTES POSITION
# Succeeds if no record ends or begins on a page from POSITION on. A crash leaves at most the middle
# of one record there. The header of a page has its position; that of a recycled page is lower.
use strict;
use warnings;

my ($file, $start, $timeline, $page_bytes, $position) = @ARGV;
open(my $segment, '<:raw', $file) or exit 1;
for (my $at = $start; ; $at += $page_bytes) {
  my $length = read($segment, my $page, $page_bytes) // exit 1;
  exit 0 if $length < $page_bytes;
  my ($written_on, $address, $continued_bytes) = unpack('x4 L Q L', $page);
  next if $at < $position || $address != $at || $written_on != $timeline;
  exit 1 if $continued_bytes <= $page_bytes - ($at == $start ? 40 : 24);
}
