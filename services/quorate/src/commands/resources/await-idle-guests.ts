/** The CIB shows a migrating guest on its source, so a move must ask the DC whether it is idle. */
import { type Cib, type XmlElement, compareVersions, findById } from "@quorate/cib";
import { type Cli, CommandFailure, EXIT, fetchCib, pollUntil } from "@quorate/cli";
import type { QuorateClient } from "@quorate/client";
import type { MoveIntent } from "@quorate/operations";
import type { DcWork } from "@quorate/wire";
import { dcWorkOf, planIntents } from "../../targets/local-host.ts";
import { hasNode } from "../../targets/planned-by-command.ts";
import { allowsMigration } from "./migration-outcome.ts";

/** Returns the CIB on which to plan the move. */
export async function awaitIdleGuests(cli: Cli, intent: MoveIntent, seconds: number): Promise<Cib> {
  const client = await cli.client();
  const cib = await fetchCib(client);
  // Without a node, the move is meant to leave the present one, and not the migration's target
  if (seconds === 0 || intent.node === null || !hasNode(client)) return cib;
  const { resource } = planIntents(cli, cib, [intent]).moves[0]!;
  const guests = primitivesOf(findById(cib.root, resource)).filter((id) =>
    allowsMigration(cib, id),
  );
  if (guests.length === 0) return cib;
  // Fails at once without a DC, where a wait would keep trying
  await fetchCib(client, { latest: true });
  if (await isAnyBusy(client, guests)) {
    cli.printText(`Waiting for the current actions of ${resource} to end`);
    const isIdle = await pollUntil(async () => !(await isAnyBusy(client, guests)) || null, {
      seconds,
    });
    const late = `${resource} is still busy after ${seconds} s. Nothing was changed`;
    if (isIdle === null)
      throw new CommandFailure(EXIT.timeout, `${late}. Raise --wait, or use --no-wait`);
  }
  return fetchCib(client, { latest: true });
}

/** A DC that is still deciding counts as busy. */
export async function isAnyBusy(
  client: QuorateClient,
  guests: readonly string[],
): Promise<boolean> {
  if (!hasNode(client)) return false;
  const work = await dcWorkOf(client);
  return work === null || isAtWork(work, guests);
}

/** True if the DC has decided on this very CIB, and does nothing with the guests. */
export async function hasDeclined(
  client: QuorateClient,
  guests: readonly string[],
  cib: Cib,
): Promise<boolean> {
  const work = hasNode(client) ? await dcWorkOf(client) : null;
  return (
    !!work?.version && compareVersions(work.version, cib.version) === 0 && !isAtWork(work, guests)
  );
}

function isAtWork({ isIdle, resources }: DcWork, guests: readonly string[]): boolean {
  return !isIdle && guests.some((guest) => resources.includes(guest));
}

function primitivesOf(element: XmlElement | null): readonly string[] {
  if (element?.name === "primitive") return [element.attributes["id"]!];
  return element?.children.flatMap(primitivesOf) ?? [];
}
