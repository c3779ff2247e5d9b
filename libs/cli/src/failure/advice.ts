/** Short advice to print after each error code. docs/reference/errors.md has the details. Pure. */
import type { QuorateErrorCode } from "@quorate/core";

export interface Attempt {
  /** The command that failed, without its arguments: `cib query`. */
  readonly command: string;
  /** The address of the policy-engine that the command used. */
  readonly address: string;
}

/**
 * The read-only commands. If the reply to such a command is lost, the user need not check whether
 * the command took effect.
 */
const READING: ReadonlySet<string> = new Set([
  "status",
  "backup",
  "budget",
  "readiness",
  "cib query",
  "cib verify",
  "cib history",
  "cib diff",
  "node list",
  "constraint list",
  "property list",
  "resource list",
  "resource log",
  "resource op list",
  "fence history",
  "fence list",
  "fence plan",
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

/**
 * Returns one line of advice for an error code. The advice never suggests the command that just
 * failed.
 */
export function adviceFor(code: QuorateErrorCode, attempt: Attempt): string {
  switch (code) {
    case "QUORATE_CONFIG_INVALID":
      return "Correct the lines named above in the configuration file, then try again.";
    case "QUORATE_USAGE":
      return "See the command's --help.";
    case "QUORATE_CIB_INVALID":
      return READING.has(attempt.command)
        ? "Correct the errors above, then try again."
        : "Nothing was changed. Correct the errors above, then try again.";
    case "QUORATE_CIB_STALE":
      if (attempt.command === "cib revert")
        return "Nothing was changed. See `quorate cib history`, and preview the revert again with --dry-run.";
      if (attempt.command === "apply")
        return "Nothing was changed. Review the plan again with --dry-run.";
      if (attempt.command === "restore")
        return "Nothing was changed: somebody else changed the configuration just now. Try again.";
      return "Nothing was changed. Fetch the current CIB (`quorate cib query`), reapply your change and try again, or use --force.";
    case "QUORATE_NOT_FOUND":
      return notFoundAdvice(attempt.command);
    case "QUORATE_EXISTS":
      return attempt.command === "cib create"
        ? "Nothing was changed. Use `quorate cib modify` to change an existing element."
        : "Nothing was changed. Choose another id, or modify the existing object.";
    case "QUORATE_NO_QUORUM":
      return `A partition without quorum cannot make changes. Connect to a node in the majority (--connect), or bring lost nodes back${lookup(attempt, "; `quorate status` shows which are missing")}.`;
    case "QUORATE_NOT_DC":
      return "There is no DC at the moment or it is changing. Try again in a few seconds.";
    case "QUORATE_UNSAFE":
      return "Nothing was done, because it would be unsafe. Remove the cause named above first.";
    case "QUORATE_FORBIDDEN":
      return "Nothing was done. Ask an administrator to run `quorate user add NAME --role ROLE`, which grants a role and prints the login command.";
    case "QUORATE_OVERLOADED":
      return "The service is overloaded. Try again in a few seconds.";
    case "QUORATE_FENCING_FAILED":
      return "That node's resources cannot start elsewhere until it is fenced. Check the fence device, or power the node off by hand and run `quorate fence confirm NODE`.";
    case "QUORATE_TIMEOUT":
      return READING.has(attempt.command)
        ? `The policy-engine at ${attempt.address} is reachable, but slow or stuck. Try again, or query another node with --connect ADDRESS. Check that policy-engine's log for the cause.`
        : `The outcome is unknown: check ${verifyCommand(attempt.command)} before you try again.`;
    case "QUORATE_DISCONNECTED":
      if (/^(?:node|cluster) start$/.test(attempt.command))
        return `Nothing answers at ${attempt.address}. If the node's services were stopped, run \`systemctl start quorate.target\` there, which also makes the node rejoin.`;
      return `Is quorate-policy-engine running and reachable at ${attempt.address}? Name another one with --connect ADDRESS or QUORATE_SOCKET.${brokenAdvice(attempt.command)}`;
    case "QUORATE_STORE_CORRUPT":
      return 'The store of that node is damaged. Keep its data directory, and read "A store is lost" in docs/recovery.md before you start anything without it.';
    case "QUORATE_STORE_FAILED":
      return "That node cannot use its data directory. Fix the cause above and leave the directory as it is: no acknowledged change is lost.";
    case "QUORATE_WIRE_INVALID":
      return "The command and the service may be incompatible: compare `quorate --version` with the version on the node.";
    case "QUORATE_SPAWN_FAILED":
      return "A program could not be started on that node: check that it is installed and may be executed.";
  }
}

/**
 * Returns `hint`, a text that suggests running `quorate status`. Returns "" if the command that
 * failed was `quorate status` itself.
 */
function lookup({ command }: Attempt, hint: string): string {
  return command === "status" ? "" : hint;
}

function notFoundAdvice(command: string): string {
  switch (command) {
    case "cib query":
      return "A section exists only after something was added to it. Omit --section to print the whole CIB.";
    case "cib diff":
    case "cib revert":
      return "`quorate cib history` lists the versions.";
    case "cib modify":
      return "Nothing was changed. `quorate cib query` shows what exists; --allow-create adds missing elements.";
    case "configure":
      return "Nothing was changed. `quorate configure show` shows what exists.";
    case "cib create":
    case "cib replace":
    case "cib delete":
      return "Nothing was changed. `quorate cib query` shows what exists.";
    case "drill clear":
      return "`quorate drill results` shows the plugs in quarantine.";
    case "user add":
    case "user remove":
      return "Nothing was changed. See `quorate user list`.";
    case "notify test":
    case "notify retry":
    case "notify silence":
      return "`quorate notify list` shows all recipients.";
    default:
      return "`quorate node list` and `quorate resource list` show the names that exist.";
  }
}

/** Returns the command that shows whether the given command took effect. */
function verifyCommand(command: string): string {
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
    : ` If the connection broke during the change, check ${verifyCommand(command)} before you try again.`;
}
