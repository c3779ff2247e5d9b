/** `crm_attribute`: cluster options, defaults, and permanent attributes of nodes. */
import {
  type XmlElement,
  applyOperation,
  attribute,
  configuredNodes,
  incrementOf,
  incremented,
  makeCib,
  makeElement,
  parseScore,
} from "@quorate/cib";
import { CommandFailure, EXIT, fetchCib, writeWarnings } from "@quorate/cli";
import { meansLocalNode } from "@quorate/core";
import { overriddenWrites, propertyNames } from "@quorate/operations";
import {
  type PairLocation,
  type StoredPair,
  defaultsPlace,
  inSet,
  nodePlace,
  optionPlace,
  pairChange,
  pairsIn,
  removalOf,
  transientPairs,
} from "./attribute-store.ts";
import { OUTPUT_FLAGS, generalFlags } from "../common-flags.ts";
import { untilCounted } from "./increments.ts";
import { currentOption } from "./option-names.ts";
import { listOptions } from "../options/list-options.ts";
import { asChange, writeAnswer } from "../output.ts";
import {
  type CrmTool,
  type GivenFlags,
  type ToolContext,
  type Usage,
  differs,
  refused,
  works,
} from "../tool.ts";
import { planIntents, storePlan } from "../../../targets/local-host.ts";
import { standbyOutages } from "../../../targets/outage-warnings.ts";
import { isRunByAgent } from "../../../targets/run-by-agent.ts";

const ADVANCED = "ids are generated automatically; use cibadmin to change an element by id";

const FLAGS = {
  query: works("-G, --query", "print the attribute (default)", "--get-value"),
  update: works("-v, --update=VALUE", "set the attribute to this value", "--attr-value=VALUE"),
  score: differs(
    "--score",
    "with -v: add `value++` or `value+=N` as a score (always the case)",
    "unset values count as 0",
  ),
  delete: works("-D, --delete", "delete the attribute", "--delete-attr"),
  name: works(
    "-n, --name=NAME",
    "the attribute or option; without it -G prints all",
    "--attr-name=NAME",
  ),
  pattern: works(
    "-P, --pattern=PATTERN",
    "select attributes whose names match this regular expression",
  ),
  node: works(
    "-N, --node=NODE",
    "use this node's attributes instead of cluster options; localhost is the local node",
    "-U, --uname=NODE",
  ),
  lifetime: works(
    "-l, --lifetime=LIFETIME",
    "forever (default), or reboot: until the node restarts",
  ),
  type: differs(
    "-t, --type=SECTION",
    "crm_config (default), nodes, status, rsc_defaults or op_defaults",
    "tickets are refused, because a live cluster has none",
  ),
  utilization: works("-z, --utilization", "use the node's utilization attributes"),
  fallback: works("-d, --default=VALUE", "with -G: print this value if the attribute is not set"),
  latest: differs(
    "--latest",
    "first wait until this node has every acknowledged change (needs quorum)",
    "Pacemaker has no such flag",
  ),
  quiet: works("-q, --quiet", "print only the value", "-Q"),
  setName: differs(
    "-s, --set-name=ID",
    "use the attribute set with this id",
    "transient attributes always use a single set per node",
  ),
  id: refused("-i, --id=ID", "id of the nvpair", ADVANCED),
  promotion: works(
    "-p, --promotion[=RESOURCE]",
    "use this resource's transient promotion score; its own agent may omit the name",
  ),
  listOptions: differs(
    "--list-options=TYPE",
    "describe the cluster options; TYPE is cluster",
    "as in Pacemaker 3, with Quorate's options",
  ),
  all: differs("--all", "with --list-options: list all options", "this is always the case"),
  ...OUTPUT_FLAGS,
  ...generalFlags("-h, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

const USAGE: Usage<keyof typeof FLAGS> = {
  commands: ["query", "update", "delete", "listOptions"],
  byDefault: "query",
  only: { all: ["listOptions"], score: ["update"], latest: ["query"] },
  exclusive: [["name", "pattern", "promotion", "listOptions"]],
  // Agents keep a command with default flags in a variable, and override them by appending others
  repeatable: ["node", "lifetime"],
};

export const CRM_ATTRIBUTE: CrmTool = {
  name: "crm_attribute",
  about: "Reads and changes cluster options and attributes of nodes.",
  flags: FLAGS,
  usage: USAGE,
  async run(given: Given, context, command) {
    if (given.has("listOptions")) return listOptions(["cluster"], given, context);
    const value = command === "update" ? given.value("update") : null;
    const asked = { scope: scopeOf(given), name: nameOf(given, context) };
    refuseOtherScope(given, asked.scope);
    const wanted = withCurrentName(context, { ...asked, value });
    const { scope, name } = wanted;
    const { root } = await fetchCib(await context.cli.client(), { latest: given.has("latest") });
    const isOfNode = scope === "nodes" || scope === "status";
    const node = isOfNode ? await nodeOf(given, context, root) : "";
    const target = { root, scope, node };
    if (command === "query") return query(given, context, { ...target, name });
    context.actsAs("cib modify");
    const changeAll = asChange<Given>(async (_, own) => {
      for (const one of name === null ? matchingNames(given, target) : [name]) {
        const pair = { name: one, value: wanted.value };
        const outages = isOfNode ? await standbyOutages(own.cli, { node, ...pair }) : [];
        await change(given, own, { ...target, ...pair });
        writeWarnings(own.cli, outages);
      }
      return EXIT.ok;
    });
    return changeAll(given, context);
  },
};

async function nodeOf(given: Given, context: ToolContext, root: XmlElement): Promise<string> {
  const named = given.value("node");
  if (named === null) return context.localNode();
  const known = configuredNodes(root).flatMap((node) => attribute(node, "uname") ?? []);
  if (!meansLocalNode(named, known)) return named;
  return context.cli.environment.env["OCF_RESKEY_CRM_meta_on_node"] ?? context.localNode();
}

/**
 * Returns the attribute names that match `--pattern`. As in Pacemaker, an empty result is not an
 * error.
 */
function matchingNames(given: Given, target: AttributeTarget): readonly string[] {
  const pattern = given.value("pattern");
  if (pattern === null) {
    throw new CommandFailure(EXIT.usage, "no attribute given. Name it with -n");
  }
  const isMeant = matcherOf(pattern);
  const names = pairsOf(given, target).map(({ name }) => name);
  return [...new Set(names)].filter((name) => isMeant.test(name));
}

interface Change extends AttributeTarget {
  readonly name: string;
  /** The new value, or null to delete the attribute. */
  readonly value: string | null;
}

async function change(
  given: Given,
  context: ToolContext,
  { root, scope, node, name, value }: Change,
): Promise<void> {
  const amount = incrementOf("value", value ?? "");
  if (amount !== null) return increment(given, context, { scope, node, name, amount });
  const { cli } = context;
  const client = await cli.client();
  if (scope === "status") return client.setAttribute({ node, name, value });
  const place = placeOf(given, { root, scope, node });
  if (scope === "crm_config" && (given.value("setName") ?? "") === "")
    return changeProperty(context, place, { root, name, value });
  if (value === null) return removePairs(context, place, name);
  const isByAgent = isRunByAgent(cli);
  const operation = pairChange(root, place, { name, value, isByAgent });
  await client.cibApply(operation, cli.environment.user);
  const changed = isByAgent ? null : applyOperation(makeCib(root), operation);
  if (changed?.ok)
    writeWarnings(cli, overriddenWrites({ before: root, after: changed.value.root }));
}

interface Increment extends Pick<Change, "scope" | "node" | "name"> {
  readonly amount: string;
}

function increment(
  given: Given,
  context: ToolContext,
  { scope, node, name, amount }: Increment,
): Promise<void> {
  const { cli } = context;
  const names = scope === "crm_config" ? propertyNames(name) : [name];
  return untilCounted(context, async (root, guard) => {
    const client = await cli.client();
    const pair = pairsOf(given, { root, scope, node }).find((one) => names.includes(one.name));
    const present = pair?.value ?? null;
    const sum = { name: pair?.name ?? name, value: incremented(present, amount) };
    if (scope === "status")
      return client.setAttribute({ node, ...sum, expectedScore: parseScore(present) });
    const operation = pairChange(root, placeOf(given, { root, scope, node }), {
      ...sum,
      isByAgent: isRunByAgent(cli),
    });
    await client.cibApply(guard(operation), cli.environment.user);
  });
}

async function changeProperty(
  { cli }: ToolContext,
  place: PairLocation,
  { root, name, value }: Pick<Change, "root" | "name" | "value">,
): Promise<void> {
  const settings = new Map([[name, value]]);
  await storePlan(cli, planIntents(cli, makeCib(root), [{ kind: "property", settings }]));
  const removed = value === null ? pairsIn(place) : [];
  for (const pair of removed.filter((one) => propertyNames(name).includes(one.name)))
    cli.printLine(`Deleted crm_config option: id=${pair.id} name=${pair.name}`);
}

/**
 * Returns the name of the attribute to read or change. With `--promotion`, returns the name of the
 * resource's promotion score attribute.
 */
function nameOf(given: Given, { cli }: ToolContext): string | null {
  if (!given.has("promotion")) return given.value("name");
  const resource = given.value("promotion") ?? cli.environment.env["OCF_RESOURCE_INSTANCE"] ?? "";
  if (resource !== "") return `master-${resource}`;
  throw new CommandFailure(EXIT.usage, "no resource given. Use --promotion=RESOURCE");
}

interface Wanted {
  readonly scope: Scope;
  readonly name: string | null;
  readonly value: string | null;
}

function withCurrentName({ cli }: ToolContext, { name, ...wanted }: Wanted): Wanted {
  if (name === null) return { ...wanted, name };
  const today = currentOption({ ...wanted, name });
  if (today.name !== name)
    cli.environment.writeError(`${name} has been renamed to ${today.name}\n`);
  return today;
}

type Scope = "crm_config" | "nodes" | "op_defaults" | "rsc_defaults" | "status";

function scopeOf(given: Given): Scope {
  const [type, lifetime] = [given.value("type"), given.value("lifetime")];
  if (given.has("promotion") && type === null && lifetime !== "forever") return "status";
  const isNode = given.has("node") || given.has("lifetime") || given.has("utilization");
  if (lifetime !== null && !["forever", "reboot"].includes(lifetime)) {
    throw new CommandFailure(EXIT.usage, `--lifetime=${lifetime}: expected forever or reboot`);
  }
  switch (type) {
    case null:
      if (!isNode) return "crm_config";
      return lifetime === "reboot" ? "status" : "nodes";
    case "crm_config":
    case "nodes":
    case "op_defaults":
    case "rsc_defaults":
    case "status":
      return type;
    default: {
      const known = "crm_config, nodes, status, rsc_defaults or op_defaults";
      throw new CommandFailure(EXIT.usage, `--type=${type}: expected ${known}`);
    }
  }
}

/** Refuses flags that describe another kind of attribute than the scope holds. */
function refuseOtherScope(given: Given, scope: Scope): void {
  const refuse = (flag: string, holders: string): never => {
    const message = `${flag} applies only to ${holders}, but the other flags select ${scope}`;
    throw new CommandFailure(EXIT.usage, message);
  };
  const isOfNode = scope === "nodes" || scope === "status";
  if (given.has("node") && !isOfNode) refuse("--node", "the types nodes and status");
  if (given.has("promotion") && !isOfNode) refuse("--promotion", "the types nodes and status");
  if (given.has("utilization") && scope !== "nodes") refuse("--utilization", "the type nodes");
  const lifetime = given.value("lifetime");
  if (lifetime === "reboot" && scope !== "status") refuse("--lifetime=reboot", "the type status");
  if (lifetime === "forever" && scope === "status") refuse("--lifetime=forever", "the type nodes");
}

interface AttributeTarget {
  readonly root: XmlElement;
  readonly scope: Scope;
  /** The node name, or "" for a cluster-wide scope. */
  readonly node: string;
}

function placeOf(
  given: Given,
  { root, scope, node }: AttributeTarget & { readonly scope: Exclude<Scope, "status"> },
): PairLocation {
  const place = wholePlaceOf(given, { root, scope, node });
  const setId = given.value("setName") ?? "";
  if (setId === "") return place;
  const set = inSet(root, place, setId);
  if (set !== null) return set;
  const what = `${setId} exists in the CIB, but is not an unconditional set of ${scope}`;
  throw new CommandFailure(EXIT.usage, `--set-name=${setId}: ${what}`);
}

function wholePlaceOf(
  given: Given,
  { root, scope, node }: AttributeTarget & { readonly scope: Exclude<Scope, "status"> },
): PairLocation {
  if (scope === "crm_config") return optionPlace(root);
  if (scope !== "nodes") return defaultsPlace(root, scope);
  const kind = given.has("utilization") ? "utilization" : "instance_attributes";
  const place = nodePlace(root, node, kind);
  if (place === null) throw noNode(node);
  return place;
}

export function noNode(node: string): CommandFailure {
  return new CommandFailure(
    EXIT.notFound,
    `the CIB has no node ${node}. crm_node -l lists the nodes`,
  );
}

async function query(
  given: Given,
  context: ToolContext,
  { name, ...target }: AttributeTarget & { readonly name: string | null },
): Promise<number> {
  const { scope } = target;
  const pairs = pairsOf(given, target);
  const pattern = given.value("pattern");
  const isMeant = pattern === null ? null : matcherOf(pattern);
  const found = pairs.filter((pair) =>
    name === null ? isMeant?.test(pair.name) !== false : pair.name === name,
  );
  const fallback = given.value("fallback");
  const made = name !== null && fallback !== null ? [{ id: "", name, value: fallback }] : [];
  const shown = found.length > 0 ? (name === null ? found : found.slice(0, 1)) : made;
  if (shown.length === 0) {
    throw new CommandFailure(
      EXIT.notFound,
      `${name ?? "the requested attribute"} is not set in ${scope}`,
    );
  }
  const xml = shown.map((one) =>
    makeElement("attribute", { name: one.name, value: one.value, scope }),
  );
  const lines = shown.map((one) => (given.has("quiet") ? one.value : pairLine({ scope, ...one })));
  return writeAnswer(given, context, { text: `${lines.join("\n")}\n`, xml });
}

function pairsOf(given: Given, { root, scope, node }: AttributeTarget): readonly StoredPair[] {
  if (scope === "status") return transient(root, node);
  return pairsIn(placeOf(given, { root, scope, node }));
}

function transient(root: XmlElement, node: string): readonly StoredPair[] {
  if (nodePlace(root, node) === null) throw noNode(node);
  return transientPairs(root, node);
}

function matcherOf(pattern: string): RegExp {
  try {
    return new RegExp(pattern);
  } catch {
    throw new CommandFailure(EXIT.usage, `--pattern=${pattern} is not a valid regular expression`);
  }
}

export function pairLine(pair: { scope: string; name: string; value: string }): string {
  return `scope=${pair.scope}  name=${pair.name} value=${pair.value}`;
}

export async function removePairs(
  { cli }: ToolContext,
  place: PairLocation,
  name: string,
): Promise<void> {
  const { section } = place;
  const found = pairsIn(place).filter((pair) => pair.name === name);
  if (found.length === 0) return;
  const ids = found.map(({ id }) => id);
  await (await cli.client()).cibApply(removalOf(section, ids), cli.environment.user);
  const what = section === "nodes" ? "attribute" : "option";
  for (const id of ids) cli.printLine(`Deleted ${section} ${what}: id=${id} name=${name}`);
}
