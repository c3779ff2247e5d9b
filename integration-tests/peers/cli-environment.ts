/** A `CliEnvironment` for unit tests that run a command line inside the test process. */
import { type CliEnvironment, processEnvironment } from "@quorate/cli";

/**
 * Files and the clock are real. By default the command sees no environment variables, terminal,
 * signals, resource agents or cluster, and its output is discarded.
 */
export function fakeCliEnvironment(overrides: Partial<CliEnvironment> = {}): CliEnvironment {
  return {
    ...processEnvironment(),
    env: {},
    agentDirectories: [],
    isTerminal: false,
    isTyped: false,
    terminalRows: () => 24,
    write: () => {},
    writeError: () => {},
    readInput: async () => "",
    askLine: async () => null,
    keepDetails: () => null,
    onInterrupt: () => () => {},
    connect: () => Promise.reject(new Error("this test has no cluster to connect to")),
    ...overrides,
  };
}
