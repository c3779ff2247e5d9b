/** Builds the document that a revert stores, and its warnings. Pure. */
import {
  type Cib,
  type CibVersion,
  type XmlElement,
  epochText,
  revertedDocument,
  withAccessOf,
} from "@quorate/cib";
import { type KeptState, keepLiveState } from "./keep-state.ts";

interface Change {
  readonly previous: CibVersion;
  readonly version: CibVersion;
}

const ACCESS_KEPT =
  "the users and roles of that version differ, and are not restored. To include them: --access";

/** Without `withAccess`, the users and roles stay, so that a removed user gets no rights back. */
export function revertedState(cib: Cib, earlier: XmlElement, withAccess: boolean): KeptState {
  const wanted = withAccess ? earlier : withAccessOf(cib, earlier);
  const { root, warnings } = keepLiveState(cib.root, revertedDocument(cib, wanted));
  return { root, warnings: wanted === earlier ? warnings : [ACCESS_KEPT, ...warnings] };
}

/** `changes` are the recorded ones, oldest first. */
export function undoneWarnings(changes: readonly Change[], target: CibVersion): readonly string[] {
  const first = changes.findIndex(({ previous }) => epochText(previous) === epochText(target));
  const undone = first < 0 ? [] : changes.slice(first);
  if (undone.length < 2) return [];
  const range = [undone[0]!, undone.at(-1)!].map((one) => epochText(one.version)).join(" to ");
  return [`this undoes ${undone.length} changes: the versions ${range}`];
}
