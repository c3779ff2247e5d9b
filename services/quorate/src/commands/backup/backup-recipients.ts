/** The cluster-wide recipients in a backup: a processing instruction, which other readers skip. */
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import { type SharedSink, isMaskedSink, parseSharedSinks, sharedSinksText } from "@quorate/core";
import { changeSharedSinks, fetchSharedSinks, nameOf } from "../notify/shared-recipients.ts";

export interface RecipientsPlan {
  readonly changes: readonly string[];
  /** Why the backup's recipients are not restored, or null. */
  readonly skipped: string | null;
  apply(): Promise<void>;
}

const NOTHING = { changes: [], skipped: null, apply: async (): Promise<void> => {} };

/** The list is encoded, because a secret may contain the end of the instruction. */
export function recipientsInstruction(sinks: readonly SharedSink[]): string {
  return `<?quorate-recipients ${Buffer.from(sharedSinksText(sinks)).toString("base64")}?>`;
}

/** A backup that was made before there were cluster-wide recipients leaves them as they are. */
export async function planRecipients(
  cli: Cli,
  backup: { readonly name: string; readonly text: string },
): Promise<RecipientsPlan> {
  const [, encoded] = /<\?quorate-recipients\s([^?]*)\?>/.exec(backup.text) ?? [];
  if (encoded === undefined) return NOTHING;
  const decoded = Buffer.from(encoded, "base64").toString();
  const saved = decoded === "" ? null : parseSharedSinks(decoded);
  if (saved === null) {
    const message = `the recipients in ${backup.name} are damaged; nothing was changed`;
    throw new CommandFailure(EXIT.badData, message);
  }
  const skip = (why: string): RecipientsPlan => ({
    ...NOTHING,
    skipped: `Skipped the recipients ${saved.map(nameOf).join(", ")}: ${why}`,
  });
  if (saved.some(isMaskedSink)) return skip("the backup lacks their settings");
  const { sinks: present } = await fetchSharedSinks(await cli.client());
  if (present.some(isMaskedSink)) return skip("only an administrator may change them");
  const changes = [...new Set([...saved, ...present].map(nameOf))].flatMap((name) => {
    const [before, after] = [present, saved].map((all) => all.find((one) => nameOf(one) === name));
    if (JSON.stringify(before) === JSON.stringify(after)) return [];
    if (before === undefined) return `recipient ${name} is added`;
    return `recipient ${name} is ${after === undefined ? "removed" : "changed"}`;
  });
  if (changes.length === 0) return NOTHING;
  return { changes, skipped: null, apply: () => changeSharedSinks(cli, () => saved) };
}
