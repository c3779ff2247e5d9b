/** What to do about an error, in a sentence or two. docs/errors.md has the long form. Pure. */
import type { QuorateErrorCode } from "@quorate/core";

export interface Attempt {
  /** The command that failed, without its arguments: `cib query`. */
  readonly command: string;
  /** The policy-engine that was asked. */
  readonly address: string;
}

/** These change nothing, so after a lost answer there is nothing to look up. */
const READING: ReadonlySet<string> = new Set([
  "status",
  "backup",
  "budget",
  "cib query",
  "cib verify",
  "node list",
  "resource list",
  "fence history",
  "events",
  "why",
  "simulate",
  "history list",
  "history show",
  "history replay",
  "history diff",
  "preflight",
  "notify list",
  "notify deadletters",
  "wait healthy",
  "wait node",
  "wait resource",
]);

/** One line. It never tells to run the very command that failed. */
export function adviceFor(code: QuorateErrorCode, attempt: Attempt): string {
  switch (code) {
    case "QUORATE_CONFIG_INVALID":
      return "Correct the lines named above in the configuration file, then try again.";
    case "QUORATE_USAGE":
      return "See the command's --help.";
    case "QUORATE_CIB_INVALID":
      return READING.has(attempt.command)
        ? "Correct what is named above, then try again."
        : "Nothing was changed. Correct what is named above, then try again.";
    case "QUORATE_CIB_STALE":
      if (attempt.command === "restore")
        return "Nothing was changed: somebody else changed the configuration just now. Try again.";
      return "Nothing was changed. Fetch the present CIB (`quorate cib query`), make the change there and try again, or use --force.";
    case "QUORATE_NOT_FOUND":
      return notFoundAdvice(attempt.command);
    case "QUORATE_EXISTS":
      return attempt.command === "cib create"
        ? "Nothing was changed. Use `quorate cib modify` to change what exists."
        : "Nothing was changed. Choose another id, or change what has it.";
    case "QUORATE_NO_QUORUM":
      return `This part of the cluster may change nothing. Ask a node in the majority (--connect), or bring lost nodes back${lookup(attempt, "; `quorate status` shows who is missing")}.`;
    case "QUORATE_NOT_DC":
      return "There is no DC at the moment or it is changing. Try again in a few seconds.";
    case "QUORATE_UNSAFE":
      return "Nothing was done, because it could damage data. Read the reason above and remove its cause first.";
    case "QUORATE_FORBIDDEN":
      return "Nothing was done. An administrator can change that: `quorate user add NAME --role ROLE` gives a role, and prints the command to log in with.";
    case "QUORATE_OVERLOADED":
      return "The service has too much to do. Try again in a few seconds.";
    case "QUORATE_FENCING_FAILED":
      return "Nothing of that node is started elsewhere. Check the fence device, or switch the node off by hand and use `quorate fence confirm NODE`.";
    case "QUORATE_TIMEOUT":
      return READING.has(attempt.command)
        ? `The policy-engine at ${attempt.address} is there, but too slow or stuck. Try again, or ask another node with --connect ADDRESS; the log of that node's policy-engine says what it does.`
        : `Whether it was done is not known: look at ${proofOf(attempt.command)} before you try again.`;
    case "QUORATE_DISCONNECTED":
      return `Is quorate-policy-engine running and reachable at ${attempt.address}? Name another one with --connect ADDRESS or QUORATE_SOCKET.${brokenAdvice(attempt.command)}`;
    case "QUORATE_STORE_CORRUPT":
      return 'The store of that node is damaged. Keep its data directory, and read "A store is lost" in docs/errors.md before you start anything without it.';
    case "QUORATE_STORE_FAILED":
      return "That node cannot use its data directory. Remove the cause named above and leave the directory as it is: nothing that was confirmed is lost.";
    case "QUORATE_WIRE_INVALID":
      return "The command and the service do not understand each other: compare `quorate --version` with what the node runs.";
    case "QUORATE_SPAWN_FAILED":
      return "A program could not be started on that node: check that it is installed and may be executed.";
  }
}

/** A hint at `quorate status`, for those who are not looking at it already. */
function lookup({ command }: Attempt, hint: string): string {
  return command === "status" ? "" : hint;
}

function notFoundAdvice(command: string): string {
  switch (command) {
    case "cib query":
      return "A section is there once something was put into it. Without --section the whole CIB is printed.";
    case "cib modify":
      return "Nothing was changed. `quorate cib query` shows what exists; --allow-create adds what does not.";
    case "configure":
      return "Nothing was changed. `quorate configure show` shows what exists.";
    case "cib create":
    case "cib replace":
    case "cib delete":
      return "Nothing was changed. `quorate cib query` shows what exists.";
    case "notify test":
    case "notify retry":
    case "notify silence":
      return "`quorate notify list` shows all recipients.";
    default:
      return "`quorate node list` and `quorate resource list` show the names that exist.";
  }
}

/** Where it can be seen whether a change was made. */
function proofOf(command: string): string {
  if (command.startsWith("cib ") || command === "restore") return "`quorate cib query`";
  if (command === "configure") return "`quorate configure show`";
  if (command.startsWith("fence")) return "`quorate fence history`";
  if (command === "notify retry") return "`quorate notify deadletters`";
  if (command.startsWith("notify ")) return "`quorate notify list`";
  return command === "alarm" ? "`quorate events`" : "`quorate status`";
}

function brokenAdvice(command: string): string {
  return READING.has(command)
    ? ""
    : ` If the connection broke during the change, look at ${proofOf(command)} before you try again.`;
}
