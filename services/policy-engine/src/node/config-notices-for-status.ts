/** Informational notes about this node's configuration for `quorate status`. */
import { parseNetwork } from "@quorate/core";
import { type QuorateConfig, differenceNote, unencryptedBusWarning } from "@quorate/runtime";

/**
 * Returns notes about this node's configuration. `network` is the text of the replicated document
 * that holds the cluster's addresses, or null if that document does not exist.
 */
export function configNotes(config: QuorateConfig, network: string | null): readonly string[] {
  const common = network === null ? null : parseNetwork(network);
  if (common?.ok !== true) return present([unencryptedBusWarning(config)]);
  const { former = [] } = common.value;
  if (former.length > 0) return [formerNote(former)];
  return present([unencryptedBusWarning(config), differenceNote(config, common.value)]);
}

function present(notes: readonly (string | null)[]): readonly string[] {
  return notes.filter((note) => note !== null);
}

function formerNote(former: readonly string[]): string {
  const names = former.join(", ");
  return `The cluster is being taken over, and not encrypted yet. Run \`quorate init --adopt\` on ${names}`;
}
