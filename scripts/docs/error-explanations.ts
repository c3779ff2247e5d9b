/** The text of docs/reference/errors.md for each error code. Links are relative to that page. */
import type { COMMAND_CODES } from "../../libs/cli/src/failure/exit-code.ts";
import type { QuorateErrorCode } from "@quorate/core";

export interface Explanation {
  readonly meaning: string;
  readonly cause: string;
  readonly remedy: string;
}

export const EXPLANATIONS: Readonly<Record<QuorateErrorCode, Explanation>> = {
  QUORATE_CONFIG_INVALID: {
    meaning: "The configuration of a service cannot be used.",
    cause:
      "A key in the YAML file or a `QUORATE_*` variable is unknown, missing, out of range, or contradicts another; or a file that it names cannot be read.",
    remedy:
      "The message lists every problem with file and line, and so does `quorate config verify`. Correct them all, then start the service again. A service that has run before [keeps running](../operations.md#changing-the-configuration-of-a-node) with the last good configuration.",
  },
  QUORATE_USAGE: {
    meaning: "The request is not valid.",
    cause:
      "Wrong or contradictory arguments; an alarm of a type that only the cluster uses, or that is too large.",
    remedy: "Read the command's `--help`.",
  },
  QUORATE_CIB_INVALID: {
    meaning: "The CIB, or the part of it that was sent, is not valid; nothing was changed.",
    cause:
      "XML that is not well-formed, or that the schema does not allow; a change that would make the document invalid, or that exceeds the limit of 16 MiB.",
    remedy:
      "Fix the error that the message reports. For a whole document `quorate cib verify FILE` lists all errors with line and column.",
  },
  QUORATE_CIB_STALE: {
    meaning: "The document is older than the running CIB; nothing was changed.",
    cause: "The CIB was changed after the file was fetched.",
    remedy:
      "Fetch it again (`quorate cib query`), repeat your change and send it. To go back to the older document on purpose, replace with `--force`.",
  },
  QUORATE_NOT_FOUND: {
    meaning: "The named object does not exist.",
    cause: "There is no node, resource, element, section, file or service with that name.",
    remedy:
      "`quorate node list` and `quorate resource list` show the names; `cib modify --allow-create` adds an element that is missing.",
  },
  QUORATE_EXISTS: {
    meaning: "The object already exists.",
    cause:
      "An element with that id is in the CIB; a socket or address is in use by another process; or the service is already running on this node.",
    remedy:
      "Change the existing element with `quorate cib modify`, or choose another id. For an address: find the process that uses it. For a service: the running instance is unaffected; to replace it, stop the process that the message names.",
  },
  QUORATE_NO_QUORUM: {
    meaning: "This partition has no quorum, and cannot make changes.",
    cause:
      "The queried node is not connected to a majority, or no leader is elected yet. Or no majority accepted a change within 10 s; it may still be applied later. Or `cib query --latest` could not reach a majority.",
    remedy:
      "Connect to a node in the majority with `--connect`. `quorate status` shows which nodes are missing; bring lost nodes or their network back.",
  },
  QUORATE_NOT_DC: {
    meaning: "Reserved: no service returns this code.",
    cause: "While there is no DC, requests get `QUORATE_NO_QUORUM`.",
    remedy: "Programs that handle the code need no change.",
  },
  QUORATE_UNSAFE: {
    meaning: "The request was refused because it would be unsafe.",
    cause:
      "For example: a user confirms that a node is off while it is still reachable; a command comes from an older DC; the node belongs to another cluster.",
    remedy:
      "Read the reason in the message and remove its cause. Never work around it by stopping services.",
  },
  QUORATE_FORBIDDEN: {
    meaning: "The caller lacks permission; nothing was changed.",
    cause:
      "The user's roles in the `acls` section of the CIB do not allow it, the user was removed, or a token is invalid or expired.",
    remedy:
      "An administrator can assign another role with `quorate user add`. See [access control](../security.md).",
  },
  QUORATE_OVERLOADED: {
    meaning: "A queue is full.",
    cause:
      "More requests than the service can handle, a slow disk, or an event consumer that cannot keep up.",
    remedy:
      "Try again later. If the error persists, check that node's load and its disk's fsync latency.",
  },
  QUORATE_FENCING_FAILED: {
    meaning: "A node could not be fenced; its resources are not started elsewhere.",
    cause:
      "The fence device does not answer, refuses the login, has no such outlet or host, or did not confirm that the node is off. `quorate fence node` fails with this code; the gRPC call returns the outcome `failed`.",
    remedy:
      "`quorate fence history NODE` shows each device's response. Repair the device, or switch the node off by hand and use `quorate fence confirm NODE`.",
  },
  QUORATE_TIMEOUT: {
    meaning: "The request timed out, and its outcome is unknown.",
    cause:
      "A slow disk or network, a leader that was lost meanwhile, an agent or a device that hangs.",
    remedy:
      "After a change, check `quorate status` first, and repeat the request only if it was not applied. After a query, retry, or query another node with `--connect`.",
  },
  QUORATE_DISCONNECTED: {
    meaning: "The service cannot be reached, or the connection broke.",
    cause:
      "The service is not running, the socket or address is wrong, or the network or TLS has failed.",
    remedy:
      "Check that the service runs and the address is right (`--connect`, `QUORATE_SOCKET`). If the connection broke during a change, check `quorate status` first.",
  },
  QUORATE_STORE_CORRUPT: {
    meaning: "A record on disk is corrupt.",
    cause: "A failing disk, or something else wrote to the data directory.",
    remedy:
      "Keep the directory and check the disk. [A store is lost](../recovery.md#a-store-is-lost) explains how to continue without it, and which data is lost.",
  },
  QUORATE_STORE_FAILED: {
    meaning: "A service cannot use its data directory. No acknowledged data is lost.",
    cause:
      "The message gives the cause: the disk is full, read-only or has errors, or the service has no permission.",
    remedy:
      "Remove the cause and leave the directory as it is. The service then recovers automatically. [The disk is full](../recovery.md#the-disk-is-full) describes what a node does meanwhile.",
  },
  QUORATE_WIRE_INVALID: {
    meaning: "A message could not be decoded.",
    cause: "Incompatible versions, another program at that address, or a damaged message.",
    remedy: "Compare the versions on both sides. An invalid message changes nothing.",
  },
  QUORATE_SPAWN_FAILED: {
    meaning: "A program could not be started.",
    cause: "It is not installed, not executable, or the machine has no processes or memory left.",
    remedy: "The message names the program. Install it or fix its permissions on that node.",
  },
};

export const COMMAND_MEANINGS: Readonly<Record<keyof typeof COMMAND_CODES, string>> = {
  QUORATE_FAILED: "The operation failed.",
  QUORATE_DATA_INVALID: "An input file or text is invalid.",
  QUORATE_NO_INPUT: "An input file cannot be read.",
  QUORATE_UNAVAILABLE: "This machine or cluster lacks a prerequisite, which the message names.",
  QUORATE_CANNOT_WRITE: "A file, or the output, cannot be written.",
  QUORATE_AMBIGUOUS: "The name matches more than one object.",
  QUORATE_OUTCOME_UNKNOWN:
    "`quorate fence node`: whether the node was fenced is not known; it counts as not fenced.",
};
