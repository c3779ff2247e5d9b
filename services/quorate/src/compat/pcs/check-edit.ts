/** Runs the checks of `quorate cib verify` on the result of a pcs command. */
import { unitWarnings, programWarnings, refusals } from "@quorate/agent-discovery";
import { type XmlElement, attribute, changedResources } from "@quorate/cib";
import type { Cli } from "@quorate/cli";
import type { Issue } from "@quorate/core";
import { checkCib } from "../../targets/check/check-cib.ts";

export interface Edit {
  readonly before: XmlElement;
  readonly after: XmlElement;
  readonly isLive: boolean;
  /** The severity of a complaint from an agent's `validate-all`, or null not to run that. */
  readonly validation: Issue["severity"] | null;
}

/** Returns the issues that the edit introduces. */
export async function checkEdit(cli: Cli, edit: Edit): Promise<readonly Issue[]> {
  const { before, after, isLive, validation } = edit;
  const { environment } = cli;
  const changed = changedResources(before, after);
  const ids = new Set(changed.flatMap((one) => attribute(one, "id") ?? []));
  const found = (await checkCib(cli, after, isLive, ids)).issues;
  const old = found.length === 0 ? [] : (await checkCib(cli, before, isLive, ids)).issues;
  const known = new Set(old.map(({ message }) => message));
  const issues = found.filter(({ message }) => !known.has(message));
  if (isLive) {
    issues.push(...(await programWarnings(environment, after, changed)));
    issues.push(...(await unitWarnings(environment, after, changed)));
  }
  if (validation === null) return issues;
  const { wrong, doubtful } = await refusals(environment, after, changed);
  return [...issues, ...[...wrong, ...doubtful].map((one) => ({ ...one, severity: validation }))];
}
