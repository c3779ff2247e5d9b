/** Plans intents against the current CIB, and stores the changes. */
import type { Cib } from "@quorate/cib";
import { type Facts, type Intent, type Plan, type Refusal, plan } from "@quorate/operations";
import { readState } from "@quorate/scheduler";
import { visibleLine } from "@quorate/terminal";
import type { Cli } from "../cli.ts";
import { CommandFailure, exitOfCode } from "../failure/exit-code.ts";
import { fetchCib } from "./live-cib.ts";

/** @throws CommandFailure if an intent is refused */
export function planIntents(
  { environment }: Cli,
  cib: Cib,
  intents: readonly Intent[],
  more: Pick<Facts, "advice"> = {},
): Plan {
  const nowMs = environment.wallMs();
  const planned = plan(cib.root, intents, { nowMs, state: () => readState(cib, nowMs), ...more });
  if (planned.ok) return planned.value;
  throw failureOfRefusal(planned.error);
}

export async function storePlan(cli: Cli, { changes, warnings }: Plan): Promise<void> {
  const client = await cli.client();
  for (const change of changes) await client.cibApply(change, cli.environment.user);
  for (const text of warnings) cli.environment.writeError(`warning: ${visibleLine(text)}\n`);
}

export async function performIntents(
  cli: Cli,
  intents: readonly Intent[],
  more: Pick<Facts, "advice"> = {},
): Promise<Plan> {
  const planned = planIntents(cli, await fetchCib(await cli.client()), intents, more);
  await storePlan(cli, planned);
  return planned;
}

function failureOfRefusal({ errorCode, message }: Refusal): CommandFailure {
  return new CommandFailure(exitOfCode(errorCode), message, errorCode);
}
