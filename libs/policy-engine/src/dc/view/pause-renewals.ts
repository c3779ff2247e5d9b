/**
 * Protects the renewal of an announced pause. The DC decides from its replica that an announcement
 * has expired. If a renewal is already in the log but not yet applied, the removal would follow the
 * renewal and erase it, after the operator was told that the node may pause.
 */
import type { Command, Replica } from "@quorate/replica";
import type { RaftDriver } from "../../consensus/raft-driver.ts";
import type { CommandCodec } from "../../io/engine-io.ts";
import { EXPECTED_PAUSE_ATTRIBUTE } from "../../state-queries/expected-pause.ts";

/** With more unapplied entries than this, a renewal is assumed instead of searched for. */
const UNAPPLIED_MAX = 1_000;

export interface PauseRenewalsOptions {
  readonly codec: CommandCodec;
  readonly replica: Pick<Replica, "applied">;
  readonly consensus: Pick<RaftDriver, "entry" | "hasRejectedProposals">;
}

export class PauseRenewals {
  readonly #options: PauseRenewalsOptions;

  constructor(options: PauseRenewalsOptions) {
    this.#options = options;
  }

  /** True if the DC's proposal must be dropped. The DC repeats a removal that is still needed. */
  conflictsWith(proposal: Command): boolean {
    if (!isPauseChange(proposal)) return false;
    const { codec, consensus, replica } = this.#options;
    if (consensus.hasRejectedProposals) return true;
    for (let ahead = 1; ahead <= UNAPPLIED_MAX; ahead += 1) {
      const entry = consensus.entry(replica.applied + ahead);
      if (entry === null) return false;
      if (entry.data.length === 0) continue;
      const logged = codec.peek?.(entry.data) ?? codec.decode(entry.data);
      if (isPauseChange(logged) && logged.node === proposal.node && logged.value !== null)
        return true;
    }
    return true;
  }
}

function isPauseChange(command: Command): command is Extract<Command, { kind: "attribute" }> {
  return command.kind === "attribute" && command.name === EXPECTED_PAUSE_ATTRIBUTE;
}
