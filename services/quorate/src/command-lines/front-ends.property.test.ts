/**
 * Property: a random intent has the same result, the same refusal and the same preview through
 * every front end that can express it, for each role. `QUORATE_FRONT_END_SEEDS` sets the count.
 */
import { type XmlElement, child, clusterValue, movesInForce, serializeXml } from "@quorate/cib";
import { exitOfCode } from "@quorate/cli";
import type { Action, IntentData, QuorateClient } from "@quorate/client";
import { Prng, isQuorateError } from "@quorate/core";
import {
  Draft,
  type DraftElement,
  allResources,
  attributeValue,
  cloneAround,
  operationsOf,
  pairsIn,
} from "@quorate/operations";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  NODES,
  ROLES,
  type SimulatedCluster,
  startSimulatedCluster,
} from "@quorate/fixtures/simulated-cluster";

const AGENT = "ocf:test:Service";
const by = "test";

let cluster: SimulatedCluster;
beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());

function pick<T>(prng: Prng, items: readonly T[]): T {
  return items[prng.below(items.length)];
}

/**
 * No member overrides its group with `Started` or its cloned group at all, because the syntaxes
 * then differ on purpose.
 */
function randomConfiguration(prng: Prng): string {
  const stopped = (): string => (prng.below(4) === 0 ? "meta target-role=Stopped" : "");
  const primitive = (id: string, more = ""): string => {
    const definition = pick(prng, [AGENT, "@base", `${AGENT} params $id-ref=shared`]);
    const parameters = pick(prng, ["", "params size=1", "params password=hunter2"]);
    return `primitive ${id} ${definition} ${parameters} ${more} op monitor interval=10s`;
  };
  return [
    `rsc_template base ${AGENT} params size=3`,
    `primitive owner ${AGENT} params $id=shared size=5`,
    ...["lone", "first", "last", "lower", "upper"].map((id) => primitive(id)),
    primitive("spare", stopped()),
    primitive("copy", stopped()),
    `group pair first last ${stopped()}`,
    "group stack lower upper",
    "clone copies copy",
    `clone stacks stack ${stopped()}`,
    pick(prng, ["", "order after Mandatory: lone pair", "colocation with inf: lone pair"]),
    pick(prng, ["", "location cli-ban-lone-on-oak lone role=Started -inf: oak"]),
    "location home spare 5: elm",
    pick(prng, ["", "property stop-removed-resources=false"]),
  ].join("\n");
}

/** One intent, as each front end expresses it. */
interface Forms {
  readonly native: string;
  /** A command that an administrator has run before. */
  readonly after?: string;
  /** Lines in the syntax of pcs, crmsh or Pacemaker's tools. */
  readonly foreign: readonly string[];
  readonly action?: Action;
  readonly call?: (client: QuorateClient) => Promise<unknown>;
}

/** The forms of an intent that has no call of its own. */
function sent(intent: IntentData): Pick<Forms, "action" | "call"> {
  const intents = [intent];
  return {
    action: { kind: "intents", intents },
    call: (client) => client.perform({ intents, by }),
  };
}

/** In crmsh's statements, a constraint on an unknown resource is only a warning. */
function ifKnown(resource: string, line: string): readonly string[] {
  return resource === "missing" ? [] : [line];
}

const TOP = ["lone", "spare", "pair", "copies", "stacks", "missing"];
const PRIMITIVES = ["lone", "spare", "first", "last", "copy", "upper", "missing"];

const INTENTS: readonly ((prng: Prng) => Forms)[] = [
  (prng) => {
    const enabled = prng.below(2) === 0;
    const resource = pick(prng, enabled ? TOP : [...TOP, "last", "upper", "stack"]);
    const [kind, verb, role] = enabled
      ? (["enable", "start", "Started"] as const)
      : (["disable", "stop", "Stopped"] as const);
    return {
      native: `resource ${kind} ${resource}`,
      // pcs enables by removing a value, so it has nothing to do for an enabled resource
      ...(enabled && resource !== "missing" ? { after: `resource disable ${resource}` } : {}),
      foreign: [
        `pcs resource ${kind} ${resource}`,
        `crm resource ${verb} ${resource}`,
        `crm crm_resource -r ${resource} -m -p target-role -v ${role}`,
      ],
      action: { kind, resource },
      call: (client) => client.enableResource({ resource, enabled, by }),
    };
  },
  (prng) => {
    const resource = pick(prng, TOP);
    return {
      native: `resource set-meta ${resource} is-managed false`,
      foreign: [`pcs resource unmanage ${resource}`, `crm resource unmanage ${resource}`],
      action: { kind: "update", resource, meta: { "is-managed": "false" } },
    };
  },
  (prng) => {
    const resource = pick(prng, ["lone", "spare", "pair", "missing"]);
    // pcs and crm_resource refuse a move to the current node
    const others = NODES.filter(
      (one) => !cluster.nodesOf(resource.replace("pair", "first")).includes(one),
    );
    const node = pick(prng, [...others, "nowhere"]);
    return {
      native: `resource move ${resource} ${node} --keep`,
      foreign: [
        `pcs resource move-with-constraint ${resource} ${node}`,
        `crm resource move ${resource} ${node}`,
        `crm crm_resource --move -r ${resource} -N ${node}`,
      ],
      action: { kind: "move", resource, node, lifetimeMs: 0 },
      call: (client) => client.moveResource({ resource, node, lifetimeMs: null, by }),
    };
  },
  (prng) => {
    const [resource, node] = [pick(prng, TOP), pick(prng, [...NODES, "nowhere"])];
    return {
      native: `resource ban ${resource} ${node}`,
      foreign: [`pcs resource ban ${resource} ${node}`, `crm resource ban ${resource} ${node}`],
      action: { kind: "ban", resource, node, lifetimeMs: 0 },
    };
  },
  (prng) => {
    const resource = pick(prng, ["lone", "pair", "missing"]);
    return {
      native: `resource clear ${resource}`,
      foreign: [`pcs resource clear ${resource}`, `crm resource clear ${resource}`],
      action: { kind: "clear", resource },
      call: (client) => client.clearMoves({ resource, by }),
    };
  },
  (prng) => {
    const [resource, size] = [pick(prng, PRIMITIVES), pick(prng, ["", "9"])];
    const change = size === "" ? "delete size" : `set size ${size}`;
    return {
      native: `resource update ${resource} size=${size}`,
      foreign: [
        `pcs resource update ${resource} size=${size}`,
        `crm resource param ${resource} ${change}`,
      ],
      action: { kind: "update", resource, parameters: { size } },
      call: (client) => client.updateResource({ resource, parameters: { size }, by }),
    };
  },
  (prng) => {
    const [resource, ip] = [pick(prng, PRIMITIVES), pick(prng, ["10.0.0.1", "10.0.0.1000"])];
    return {
      native: `resource update ${resource} ip=${ip}`,
      foreign: [`pcs resource update ${resource} ip=${ip} --agent-validation`],
      action: { kind: "update", resource, parameters: { ip } },
      call: (client) => client.updateResource({ resource, parameters: { ip }, by }),
    };
  },
  (prng) => {
    const name = pick(prng, [
      "stop-orphan-resources",
      "stop-removed-resources",
      "maintenance-mode",
    ]);
    const isMode = name === "maintenance-mode";
    return {
      native: `property set ${name}=true`,
      foreign: [
        `pcs property set ${name}=true`,
        `crm configure property ${name}=true`,
        `crm crm_attribute -n ${name} -v true`,
      ],
      ...(isMode ? { action: { kind: "maintenance-on" } } : {}),
    };
  },
  (prng) => {
    const [resource, group] = [pick(prng, ["new", "lone"]), pick(prng, ["", "pair", "fresh"])];
    const words = `resource create ${resource} ${AGENT} size=2${group && ` --group ${group}`}`;
    const definition = { resource, agent: AGENT, parameters: { size: "2" }, group };
    return {
      native: words,
      foreign: [`pcs ${words}`],
      action: { kind: "create", ...definition },
      call: (client) => client.createResource({ ...definition, by }),
    };
  },
  (prng) => {
    const resource = pick(prng, ["lone", "pair", "copy", "missing"]);
    return {
      native: `resource clone ${resource}`,
      foreign: [
        `pcs resource clone ${resource}`,
        `crm configure clone ${resource}-clone ${resource}`,
      ],
    };
  },
  (prng) => {
    const resource = pick(prng, PRIMITIVES);
    return {
      native: `resource delete ${resource}`,
      foreign: [`pcs resource delete ${resource}`, `crm configure delete ${resource}`],
      ...sent({ kind: "delete", ids: [resource] }),
    };
  },
  (prng) => {
    const [rsc, node] = [pick(prng, TOP), pick(prng, NODES)];
    const score = pick(prng, ["50", "-50", "INFINITY"]);
    const words = `constraint location ${rsc} prefers ${node}=${score}`;
    return {
      native: words,
      foreign: [
        `pcs ${words}`,
        ...ifKnown(rsc, `crm configure location l ${rsc} ${score}: ${node}`),
      ],
      ...sent({ kind: "add-constraint", type: "location", attributes: { rsc, node, score } }),
    };
  },
  (prng) => {
    const [first, then] = [pick(prng, ["spare", "missing"]), pick(prng, ["pair", "copies"])];
    const kind = pick(prng, ["Mandatory", "Optional"]);
    const words = `constraint order ${first} then ${then} kind=${kind}`;
    return {
      native: words,
      foreign: [
        `pcs ${words}`,
        ...ifKnown(first, `crm configure order o ${kind}: ${first} ${then}`),
      ],
      // oxlint-disable-next-line unicorn/no-thenable -- the name of the attribute in the CIB
      ...sent({ kind: "add-constraint", type: "order", attributes: { first, then, kind } }),
    };
  },
  (prng) => {
    const [other, score] = [pick(prng, ["lone", "pair", "copies"]), pick(prng, ["9", "-INFINITY"])];
    const attributes = { rsc: "spare", "with-rsc": other, score };
    return {
      native: `constraint colocation spare with ${other} ${score}`,
      foreign: [
        `pcs constraint colocation add spare with ${other} score=${score}`,
        `crm configure colocation c ${score}: spare ${other}`,
      ],
      ...sent({ kind: "add-constraint", type: "colocation", attributes }),
    };
  },
  (prng) => {
    const score = pick(prng, ["200", "-INFINITY"]);
    return {
      native: `constraint update home score=${score}`,
      foreign: [`pcs constraint location add home spare elm score=${score}`],
      ...sent({ kind: "update-constraint", id: "home", settings: { score } }),
    };
  },
  (prng) => {
    const id = pick(prng, ["home", "after", "missing"]);
    return {
      native: `constraint delete ${id}`,
      foreign: [`pcs constraint delete ${id}`, `crm configure delete ${id}`],
      ...sent({ kind: "delete", ids: [id], only: "constraints" }),
    };
  },
  (prng) => {
    const member = pick(prng, ["owner", "copy", "last", "missing"]);
    const group = pick(prng, member === "last" ? ["pair"] : ["pair", "stack", "fresh"]);
    const statement = group === "fresh" ? "group fresh" : `modgroup ${group} add`;
    const words = `resource group add ${group} ${member}`;
    return {
      native: words,
      foreign: [`pcs ${words}`, `crm configure ${statement} ${member}`],
      ...sent({ kind: "group", group, members: [member] }),
    };
  },
  (prng) => {
    const [group, member] = [pick(prng, ["pair", "stack"]), pick(prng, ["first", "last", "upper"])];
    const words = `resource group remove ${group} ${member}`;
    return {
      native: words,
      // Only the native command keeps the member of a stopped group stopped
      after: `resource enable ${group === "stack" ? "stacks" : group}`,
      foreign: [`pcs ${words}`, `crm configure modgroup ${group} remove ${member}`],
      ...sent({ kind: "ungroup", group, members: [member] }),
    };
  },
  (prng) => {
    const [resource, interval] = [pick(prng, PRIMITIVES), pick(prng, ["10s", "30s"])];
    const words = `resource op add ${resource} monitor interval=${interval}`;
    // crmsh replaces a monitor that has the same interval
    const ofCrmsh = interval === "10s" ? [] : [`crm configure monitor ${resource} ${interval}`];
    return {
      native: words,
      foreign: [`pcs ${words} --force`, ...ofCrmsh],
      ...sent({ kind: "add-operation", resource, name: "monitor", options: { interval } }),
    };
  },
  (prng) => {
    const resource = pick(prng, PRIMITIVES);
    const id = `${resource}-monitor-10s`;
    return {
      native: `resource op update ${id} interval=5s`,
      foreign: [
        `pcs resource update ${resource} op monitor interval=5s`,
        `crm configure set ${resource}.monitor.interval 5s`,
      ],
      ...sent({ kind: "update-operation", id, settings: { interval: "5s" } }),
    };
  },
  (prng) => {
    const id = `${pick(prng, PRIMITIVES)}-monitor-10s`;
    return {
      native: `resource op delete ${id}`,
      foreign: [`pcs resource op delete ${id}`],
      ...sent({ kind: "remove-operation", id }),
    };
  },
  (prng) => {
    const node = pick(prng, [...NODES, "nowhere"]);
    return {
      native: `node standby ${node}`,
      foreign: [`pcs node standby ${node}`, `crm node standby ${node}`],
      action: { kind: "standby", node },
      call: (client) => client.standbyNode({ node, standby: true, by }),
    };
  },
];

/** Normalises the configuration: ignores ids, and which element holds a value. */
function meaning(): unknown {
  const cib = cluster.cib();
  const draft = new Draft(cib.root);
  const primitives = allResources(draft).filter(({ name }) => name === "primitive");
  const settings = primitives.map((one) => {
    const meta = (name: string) => attributeValue(draft, one, { set: "meta_attributes", name });
    const own = (name: string) => attributeValue(draft, one, { set: "instance_attributes", name });
    const monitors = operationsOf(one).filter((op) => op.get("name") === "monitor");
    return [
      [one.id, one.parent?.id, cloneAround(one)?.id, monitors.map((op) => op.get("interval"))],
      [meta("target-role") ?? "Started", meta("is-managed") ?? "true"],
      ["size", "ip", "password"].map(own),
    ].join(" ");
  });
  return {
    settings: settings.toSorted(),
    moves: movesInForce(cib.root),
    constraints: draft.items("constraints").map(constraintText),
    nodes: draft.items("nodes").map((node) => [...pairsIn(node.children)].join()),
    properties: [clusterValue(cib, "stop-orphan-resources"), clusterValue(cib, "maintenance-mode")],
  };
}

/** Leaves out the id, and the default action, which only pcs writes. */
function constraintText({ attributes }: DraftElement): string {
  const own = [...attributes].filter(([name, value]) => name !== "id" && value !== "start");
  return own.toSorted(([a], [b]) => a.localeCompare(b)).join();
}

interface Result {
  /** The exit code, or null on success. */
  readonly refusal: number | null;
  readonly meaning: unknown;
  readonly steps: readonly string[];
  readonly xml: string;
}

async function command(line: string): Promise<number | null> {
  return (await cluster.run(line)).code || null;
}

function refusalOf(call: Promise<unknown>): Promise<number | null> {
  return call.then(
    () => null,
    (error: unknown) => (isQuorateError(error) ? exitOfCode(error.code) : Promise.reject(error)),
  );
}

// The seed itself selects the intent and the role, so that the default covers all combinations
const SEEDS = Number(process.env["QUORATE_FRONT_END_SEEDS"] ?? INTENTS.length * ROLES.length);
test.each(Array.from({ length: SEEDS }, (_, seed) => seed))("seed %i", async (seed) => {
  const prng = new Prng(seed);
  const configuration = randomConfiguration(prng);
  cluster.load(configuration);
  const { native, after, foreign, action, call } = INTENTS[seed % INTENTS.length](prng);
  const role = ROLES[Math.floor(seed / INTENTS.length) % ROLES.length];
  const { client } = cluster;
  const about = (form: string): string => `${role}: ${native} / ${form}\n${configuration}`;
  const resultOf = async (send: () => Promise<number | null>): Promise<Result> => {
    cluster.load(configuration);
    cluster.role = "administrator";
    if (after !== undefined) expect(await command(after)).toBeNull();
    cluster.steps();
    cluster.role = role;
    const refusal = await send();
    const xml = serializeXml(child(cluster.cib().root, "configuration") as XmlElement);
    return { refusal, meaning: meaning(), steps: cluster.steps(), xml };
  };
  const untouched = await resultOf(async () => null);
  const expected = await resultOf(() => command(native));
  if (expected.refusal !== null) expect(expected.xml, about("")).toBe(untouched.xml);

  cluster.isBusy = true;
  const planned = await resultOf(() => command(native)).finally(() => (cluster.isBusy = false));
  expect(planned, about("planned by the command")).toEqual(expected);

  let said = "";
  const tried = await resultOf(async () => {
    said = (await cluster.run(`${native} --dry-run --output-as json`)).text;
    return command(`${native} --dry-run`);
  });
  expect(tried, about("--dry-run")).toEqual({ ...untouched, refusal: expected.refusal });
  if (expected.refusal === null) {
    const { changes } = JSON.parse(/^\{$.*^\}$/ms.exec(said)[0]);
    const predicted = changes.filter((line: string) => !line.startsWith("would keep"));
    expect(instancesOf(predicted), about("--dry-run")).toEqual(instancesOf(expected.steps));
  }

  for (const line of foreign) {
    const { refusal, xml, ...effect } = await resultOf(() => command(line));
    // The syntaxes have their own exit codes and their own order of checks
    const isRefused = refusal !== null;
    expect({ isRefused, ...effect }, about(`${line}: ${refusal}`)).toEqual({
      isRefused: expected.refusal !== null,
      meaning: expected.meaning,
      steps: expected.steps,
    });
    if (isRefused) expect(xml, about(line)).toBe(untouched.xml);
  }
  if (call !== undefined)
    expect(await resultOf(() => refusalOf(call(client))), about("API")).toEqual(expected);
  if (action === undefined) return;
  const confirm = async (): Promise<void> => {
    const { fingerprint, steps } = await client.previewAction(action);
    const texts = steps.map(({ text }) => text);
    expect(texts, about("preview")).toEqual(expected.steps);
    await client.applyAction({ action, fingerprint, by });
  };
  expect(await resultOf(() => refusalOf(confirm())), about("console")).toEqual(expected);
});

/** A dry run joins the steps of a clone's instances in one line. */
function instancesOf(lines: readonly string[]): readonly string[] {
  return lines.flatMap((line) => {
    const step = line.replace(/^would | \(.*\)$/g, "");
    const [, action, nodes] = /^(\w+ \S+ on) (\w+(?:, \w+)+)$/.exec(step) ?? [];
    return action === undefined ? step : nodes.split(", ").map((node) => `${action} ${node}`);
  });
}
