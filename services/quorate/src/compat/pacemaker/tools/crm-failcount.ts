/** `crm_failcount`: shows or clears a resource's fail count on a node. */
import { INFINITY_SCORE, parseIntervalMs, parseScore, scoreText } from "@quorate/cib";
import { CommandFailure, EXIT, fetchCib } from "@quorate/cli";
import { nodePlace, transientPairs } from "./attribute-store.ts";
import { generalFlags } from "../common-flags.ts";
import { noNode, pairLine } from "./crm-attribute.ts";
import {
  type CrmTool,
  type GivenFlags,
  type ToolContext,
  type Usage,
  differs,
  works,
} from "../tool.ts";

const FLAGS = {
  query: works("-G, --query", "print the fail count", "--get-value"),
  delete: works("-D, --delete", "clear the failures", "--delete-attr"),
  resource: works("-r, --resource=ID", "the resource"),
  operation: differs(
    "-n, --operation=NAME",
    "with -G: failures of this operation only",
    "not allowed with -D, which clears all failures of the resource",
  ),
  interval: works("-I, --interval=TIME", "with -n: the interval of the operation"),
  node: works("-N, --node=NODE", "the node (default: the local node)", "-U, --uname=NODE"),
  quiet: works("-q, --quiet", "print only the number", "-Q"),
  ...generalFlags("-?, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

const USAGE: Usage<keyof typeof FLAGS> = { commands: ["query", "delete"] };

export const CRM_FAILCOUNT: CrmTool = {
  name: "crm_failcount",
  about: "Shows or clears the fail count of a resource on a node.",
  flags: FLAGS,
  usage: USAGE,
  async run(given: Given, context, command) {
    const resource = given.value("resource");
    if (resource === null)
      throw new CommandFailure(EXIT.usage, "no resource given. Name it with -r");
    if (command === "") throw new CommandFailure(EXIT.usage, "give -G or -D");
    const node = given.value("node") ?? (await context.localNode());
    if (command === "query") return query(given, context, { resource, node });
    if (given.has("operation") || given.has("interval")) {
      const message =
        "-D clears all failures of the resource: leave out --operation and --interval";
      throw new CommandFailure(EXIT.usage, message);
    }
    const { cli } = context;
    context.actsAs("resource cleanup");
    await (await cli.client()).cleanup({ resource, node, by: cli.environment.user });
    cli.printLine(`Cleaned up ${resource} on ${node}`);
    return EXIT.ok;
  },
};

interface Target {
  readonly resource: string;
  readonly node: string;
}

async function query(
  given: Given,
  { cli }: ToolContext,
  { resource, node }: Target,
): Promise<number> {
  const { root } = await fetchCib(await cli.client());
  if (nodePlace(root, node) === null) throw noNode(node);
  const operation = given.value("operation");
  if (operation === null && given.has("interval")) {
    throw new CommandFailure(EXIT.usage, "--interval needs --operation");
  }
  const interval = parseIntervalMs(given.value("interval"));
  const name = `fail-count-${resource}${operation === null ? "" : `#${operation}_${interval}`}`;
  const count = transientPairs(root, node)
    .filter(
      (pair) => pair.name === name || (operation === null && pair.name.startsWith(`${name}#`)),
    )
    .reduce((sum, { value }) => Math.min(INFINITY_SCORE, sum + parseScore(value)), 0);
  const value = scoreText(count);
  cli.printLine(given.has("quiet") ? value : pairLine({ scope: "status", name, value }));
  return EXIT.ok;
}
