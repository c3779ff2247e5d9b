/**
 * Records the settled revision: a revision of the configuration such that every command that was
 * planned from an earlier one has ended, with its result in the log. That stays true under any
 * later DC, so a record that is late or lost only makes more starts wait for a silent node.
 */
import { SETTLED_REVISION_LEVEL, type Time } from "@quorate/core";
import { type Command, type Replica, SETTLED_REVISION_DOCUMENT } from "@quorate/replica";
import { currentRevisionName } from "../../state-queries/unsettled-configurations.ts";

/** An instance lasts for one leadership term. */
export class SettledRevision {
  readonly #name: string;
  readonly #replica: Replica;
  #lastRequestId = "";

  constructor({ name, replica }: { readonly name: string; readonly replica: Replica }) {
    this.#name = name;
    this.#replica = replica;
  }

  /**
   * Returns the entry that records the current revision, if one is due. `isSettled` tells whether
   * the DC knows that no executor has an unfinished command.
   */
  record(isSettled: () => boolean, { wallMs: atMs }: Time): Command | null {
    const { featureLevel, documents, lastChange } = this.#replica;
    const name = SETTLED_REVISION_DOCUMENT;
    const text = currentRevisionName(this.#replica);
    const { version: expected = 0, text: recorded } = documents.get(name) ?? {};
    if (featureLevel < SETTLED_REVISION_LEVEL || recorded === text) return null;
    // The initial CIB is no revision, so it must not come after the record
    if (lastChange.atMs === 0) return null;
    const requestId = `${this.#name}/settled/${text}/${expected}`;
    if (requestId === this.#lastRequestId || !isSettled()) return null;
    this.#lastRequestId = requestId;
    return { kind: "document", atMs, requestId, name, expected, text, by: "the cluster" };
  }
}
