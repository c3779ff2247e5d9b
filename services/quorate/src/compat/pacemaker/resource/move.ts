/**
 * Implements `crm_resource --move`, `--ban` and `--clear`, which manage temporary location
 * constraints.
 */
import { type XmlElement, attribute, dateText, moveId } from "@quorate/cib";
import { CommandFailure, EXIT, endOfLifetime, fetchCib, writeWarnings } from "@quorate/cli";
import { CLONES, Draft, type MoveIntent, isPromotable } from "@quorate/operations";
import type { ResourceGiven } from "./parsed-flags.ts";
import type { ToolContext } from "../tool.ts";
import { configuredId, knownNode, resourceId, resourcePath } from "./resolve-resource-and-node.ts";
import { planIntents, storePlan } from "../../../targets/local-host.ts";
import { warnOfUnfitTarget } from "../../../targets/move-targets.ts";
import { switchoverWarnings } from "../../../targets/switchover-warnings.ts";

export async function place(given: ResourceGiven, context: ToolContext): Promise<number> {
  const kind = given.has("ban") ? "ban" : "move";
  const { cli } = context;
  const asked = resourceId(given);
  context.actsAs("resource move");
  const cib = await fetchCib(await cli.client());
  const [isForced, endMs] = [given.has("force"), endOf(given, context)];
  const [subject, to] = [subjectOf(cib.root, asked), nodeOf(given, cib.root)];
  const draft = new Draft(cib.root);
  // As in Pacemaker, a move to a node ignores --promoted if it would then have no effect
  const hasRole = kind === "ban" || to === null || isPromotable(draft, draft.find(subject)!);
  const intent: MoveIntent = {
    kind,
    resource: subject,
    node: to,
    endMs,
    role: given.has("promoted") && hasRole ? "Promoted" : "Started",
    mustMove: !isForced,
    bansCurrent: isForced,
    keepsOlder: true,
  };
  const planned = planIntents(cli, cib, [intent]);
  if (kind === "move" && !given.has("quiet"))
    await warnOfUnfitTarget(cli, await cli.client(), intent);
  if (!given.has("quiet")) {
    const change = { before: cib, root: planned.root };
    writeWarnings(cli, await switchoverWarnings(cli, await cli.client(), change));
  }
  await storePlan(cli, planned);
  for (const spec of given.has("quiet") ? [] : planned.moves) {
    const { resource, node } = spec;
    if (endMs !== null) cli.printLine(`Migration will take effect until: ${dateText(endMs)}`);
    if (spec.kind === "prefer") continue;
    cli.printText(
      `WARNING: the constraint ${moveId(spec)} keeps ${resource} away from ${node}, ` +
        `even if no other node is left. Remove it with: crm_resource --clear -r ${resource}`,
    );
  }
  return EXIT.ok;
}

export async function clear(given: ResourceGiven, context: ToolContext): Promise<number> {
  const { cli } = context;
  const onlyExpired = given.has("expired");
  const asked = onlyExpired ? given.value("resource") : resourceId(given);
  context.actsAs("resource move");
  const cib = await fetchCib(await cli.client());
  // Pacemaker names the member of a clone in its constraints, and these outlast a takeover
  const resources =
    asked === null ? [null] : [subjectOf(cib.root, asked), configuredId(cib.root, asked)];
  const planned = planIntents(
    cli,
    cib,
    resources.map((resource) => ({
      kind: "clear",
      resource,
      node: nodeOf(given, cib.root),
      clearsPreference: given.has("force"),
      onlyPromoted: given.has("promoted"),
      onlyExpired,
    })),
  );
  await storePlan(cli, planned);
  for (const id of given.has("quiet") ? [] : planned.cleared)
    cli.printLine(`Removing constraint: ${id}`);
  return EXIT.ok;
}

/** A constraint on a clone instance applies to the whole clone. */
function subjectOf(root: XmlElement, asked: string): string {
  const path = resourcePath(root, asked);
  const owner = path.find(({ name }) => CLONES.includes(name)) ?? path.at(-1)!;
  return attribute(owner, "id") ?? asked;
}

function nodeOf(given: ResourceGiven, root: XmlElement): string | null {
  const node = given.value("node");
  return node === null ? null : knownNode(root, node);
}

function endOf(given: ResourceGiven, { cli }: ToolContext): number | null {
  const lifetime = given.value("lifetime");
  if (lifetime === null) return null;
  const endMs = endOfLifetime(lifetime, cli.environment.wallMs());
  if (endMs !== null) return endMs;
  const message = `--lifetime=${lifetime}: expected a duration such as PT1H or P2D`;
  throw new CommandFailure(EXIT.usage, message);
}
