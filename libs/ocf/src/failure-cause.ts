/**
 * Finds out why a start or promotion has failed, which decides whether it is retried. An agent says
 * so in a line on stdout. Source: deploy/ocf/README.md.
 */
import { OCF_EXIT } from "./exit-code.ts";

/**
 * - `refusal`: the configuration or the data need a person.
 * - `timeout`: the attempt was given up for lack of time.
 * - `disk`: a disk is absent or unreadable, and the attempt has changed nothing on it.
 */
export type FailureCause = "refusal" | "timeout" | "disk";

export interface FailedRun {
  readonly agent: { readonly class: string; readonly type: string };
  readonly rc: number;
  readonly stdout: string;
  readonly stderr: string;
}

type Messages = Partial<Record<FailureCause, RegExp>>;

/** If several causes are reported, the one that allows the fewest retries is used. */
const CAUSES: readonly FailureCause[] = ["refusal", "timeout", "disk"];

/**
 * The messages of agents that name no cause, and of the programs that they run. Sources:
 * resource-agents 4.12 and 4.16, zpool of OpenZFS, and mount.lustre.
 */
const MESSAGES: ReadonlyMap<string, Messages> = new Map<string, Messages>([
  ["Filesystem", { refusal: /Couldn't successfully fsck/, disk: /Couldn't find device \[/ }],
  ["LVM-activate", { disk: /doesn't exist, or not visible on this node|has devices missing/ }],
  ["LVM", { disk: /does not exist or contains error|has devices missing/ }],
  ["Raid1", { refusal: /in a broken state/, disk: /Couldn't start RAID for/ }],
  ["mdraid", { refusal: /in a broken state/, disk: /Failed to assemble|No component device/ }],
  ["crypt", { disk: /Encrypted device .* not accessible/ }],
  ["iscsi", { refusal: /can't handle multihomed hosts/ }],
  [
    "ZFS",
    {
      refusal: /pool is imported on|in use from another system|Destroy and re-create|corrupt/,
      disk: /no such pool available|one or more devices is currently unavailable/,
    },
  ],
  // mount.lustre says the same of a device that is absent or unreadable
  ["Lustre", { disk: /has not been formatted with mkfs\.lustre/ }],
]);

/** Returns null for an ordinary failure. */
export function failureCauseOf({ agent, rc, stdout, stderr }: FailedRun): FailureCause | null {
  const lines = new Set(stdout.split("\n"));
  const type = agent.class === "ocf" ? agent.type : "";
  const named = CAUSES.find(
    (cause) =>
      lines.has(`quorate-failure: ${cause}`) || MESSAGES.get(type)?.[cause]?.test(stderr) === true,
  );
  // This agent only logs in to a target, and gives no reason if the target does not answer
  return named ?? (type === "iscsi" && rc === OCF_EXIT.error ? "disk" : null);
}
