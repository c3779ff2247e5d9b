/**
 * The program of exec-wrapper.ts. It prepares its own process and then becomes the command. It
 * talks to its parent on descriptor 3:
 *
 * 1. It creates three pipes, and sends a line with the descriptors of the parent's ends.
 * 2. The parent opens them through /proc, and sends a length (32 bits, big endian) and the command
 *    (directory, word count, words and environment, joined by NUL).
 * 3. A successful exec closes descriptor 3. After a failure the program sends errno.
 *
 * It loads no module, because each would take longer than the rest of the program.
 */
import { CHILD_SETUP } from "./perl-child-setup.ts";

export const WRAPPER_PROGRAM: string = String.raw`
${CHILD_SETUP}
close_descriptors_above(3);
open(my $parent, '+<&=', 3) or exit 1;
fcntl($parent, 2, 1) or exit 1; # F_SETFD, FD_CLOEXEC
pipe(my $in, my $in_far) && pipe(my $out_far, my $out) && pipe(my $err_far, my $err) or exit 1;
allow_reopening($in, $out, $err);
syswrite($parent, join(' ', map { fileno $_ } $in_far, $out_far, $err_far) . "\n");

my $request = '';
while (length $request < 4 || length $request < 4 + unpack('N', $request)) {
    sysread($parent, $request, 65536, length $request) or exit 1;
}
my ($folder, $count, @rest) = split(/\0/, substr($request, 4), -1);
my @words = splice(@rest, 0, $count);
%ENV = map { /^([^=]*)=(.*)\z/s } @rest;
if (open(STDIN, '<&', $in) && open(STDOUT, '>&', $out) && open(STDERR, '>&', $err)) {
    restore_open_files_limit();
    exec { $words[0] } @words if $folder eq '' || chdir $folder;
}
syswrite($parent, $! + 0);
exit 127;
`;
