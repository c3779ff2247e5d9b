/**
 * The code that the two Perl programs share, spawn-helper-script.ts and exec-wrapper-script.ts. It
 * prepares a child in the ways that Node.js cannot, and loads no module.
 */
import { findProgram } from "./find-program.ts";
import { initialOpenFilesLimit } from "./open-files-limit.ts";

export const SYSTEM_PATH = "/usr/sbin:/usr/bin:/sbin:/bin";

/** The numbers of the system call prlimit64, for which Perl has no function. */
const PRLIMIT_CALLS: Partial<Record<NodeJS.Architecture, number>> = {
  arm64: 261,
  loong64: 261,
  ppc64: 325,
  riscv64: 261,
  s390x: 334,
  x64: 302,
};

/** Returns the path of the system's Perl, or null if there is none. */
export function findPerl(): string | null {
  return findProgram("perl", SYSTEM_PATH).path;
}

/** Returns the arguments with which `perl` runs a program that includes `CHILD_SETUP`. */
export function perlArguments(program: string): string[] {
  const call = PRLIMIT_CALLS[process.arch] ?? 0;
  return ["-e", program, String(call), String(initialOpenFilesLimit() ?? 0)];
}

/** Joins a command for a Perl program: directory, word count, words and environment. */
export function commandFields(
  folder: string,
  words: readonly string[],
  env: Readonly<Record<string, string>>,
): string[] {
  const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
  return [folder, String(words.length), ...words, ...variables];
}

export const CHILD_SETUP: string = String.raw`
# LMDB opens its data file without close-on-exec. Perl sets that flag on all that it opens itself.
sub close_descriptors_above {
    my ($last_kept) = @_;
    my @numbers = 0 .. 1023;
    if (opendir(my $list, '/proc/self/fd')) {
        @numbers = grep { /^\d/ } readdir $list;
    }
    for my $number (grep { $_ > $last_kept } @numbers) {
        my $file;
        close $file if open($file, '<&=', $number);
    }
}

# The modes let a child that has changed its user still open /dev/stdin, /dev/stdout and
# /dev/stderr, each in its own direction only.
sub allow_reopening {
    my ($input, @outputs) = @_;
    chmod 0644, $input;
    chmod 0622, @outputs;
}

# Sets the soft RLIMIT_NOFILE (7), and keeps the hard one.
sub restore_open_files_limit {
    my ($call, $soft) = map { $_ + 0 } @ARGV;
    my $limits = "\0" x 16;
    return if !$call || !$soft || syscall($call, 0, 7, 0, $limits) != 0;
    my (undef, $hard) = unpack('Q Q', $limits);
    $limits = pack('Q Q', $soft < $hard ? $soft : $hard, $hard);
    syscall($call, 0, 7, $limits, 0);
}
`;
