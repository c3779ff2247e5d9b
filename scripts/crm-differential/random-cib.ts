/**
 * Draws a CIB with groups, clones, templates, shared sets, constraints and earlier moves. The
 * recording has only the seed and a digest, so a change here needs
 * `npm run compare -- record-crm --again`.
 */
import { createHash } from "node:crypto";
import { type XmlElement, descendants, makeElement, serializeXml } from "@quorate/cib";
import { Prng } from "@quorate/core";

export const NODES: readonly string[] = ["ash", "elm", "oak"];

export interface RandomCib {
  readonly root: XmlElement;
  readonly digest: string;
  /** Resources run if the seed is odd. crmsh does not delete or rename a running resource. */
  readonly isRunning: boolean;
}

const PLAIN = ["web", "mail", "dns", "pool", "target", "lun"];
const CLONED = ["ping", "volume", "locks", "shares"];
const DUMMY = { class: "ocf", provider: "pacemaker", type: "Dummy" };
const STATEFUL = { ...DUMMY, type: "Stateful" };
const META = {
  "target-role": ["Started", "Stopped"],
  "is-managed": ["true", "false"],
  maintenance: ["true", "false"],
  priority: ["1", "2", "3"],
};
const PARAMETERS = { fake: ["a", "b", "c"], op_sleep: ["1", "2"] };
const UTILIZATION = { cpu: ["1", "2"] };
const ENDS = ["2020-01-01 00:00:00Z", "2099-01-01 00:00:00Z"];

export function randomCib(seed: number): RandomCib {
  const random = new Prng(seed);
  const isRunning = seed % 2 === 1;
  const resources = randomResources(random);
  const tops = resources.filter(({ name }) => name !== "template");
  const tagged = sample(random, idsIn(tops), 2).map((id) => makeElement("obj_ref", { id }));
  const options = { "stonith-enabled": "false" };
  const configuration = makeElement("configuration", {}, [
    makeElement("crm_config", {}, [
      setOf("cluster_property_set", "cib-bootstrap-options", options),
    ]),
    makeElement(
      "nodes",
      {},
      NODES.map((uname, at) => makeElement("node", { id: `${at + 1}`, uname })),
    ),
    makeElement("resources", {}, resources),
    makeElement("constraints", {}, [
      ...randomConstraints(random, tops),
      ...randomMoves(random, tops),
    ]),
    makeElement("rsc_defaults", {}, [setOf("meta_attributes", "rsc-options", { priority: "9" })]),
    makeElement("tags", {}, [makeElement("tag", { id: "front" }, tagged)]),
  ]);
  const attributes = {
    crm_feature_set: "3.16.1",
    "validate-with": "pacemaker-3.9",
    epoch: "1",
    num_updates: "0",
    admin_epoch: "0",
    "have-quorum": "1",
    "dc-uuid": "1",
  };
  const root = makeElement("cib", attributes, [
    configuration,
    statusOf(random, isRunning ? tops : []),
  ]);
  const digest = createHash("sha256").update(serializeXml(root)).digest("hex").slice(0, 8);
  return { root, digest, isRunning };
}

/** Returns the ids of these elements and their descendants, if they are of one of the kinds. */
export function idsIn(
  elements: readonly XmlElement[],
  kinds: readonly string[] = ["primitive", "group", "clone"],
): string[] {
  const all = [...descendants(makeElement("list", {}, elements))];
  return all.filter(({ name }) => kinds.includes(name)).map(idOf);
}

function randomResources(random: Prng): XmlElement[] {
  const shared: XmlElement[] = [];
  const templated = new Set([...PLAIN, ...CLONED].filter(() => random.below(4) === 0));
  // Pacemaker 3.0.0 cannot resolve an id-ref within a clone or a resource that has a template
  const referring = new Set([...PLAIN.filter((id) => !templated.has(id)), "store"]);
  const sets = (id: string, kind: string, choices: Record<string, string[]>): XmlElement[] => {
    const pairs = Object.entries(choices)
      .filter(() => random.below(3) === 0)
      .map(([name, values]) => [name, pick(random, values)] as const);
    const earlier = shared.filter(({ name }) => name === kind);
    const references =
      referring.has(id) && earlier.length > 0 && random.below(3) === 0
        ? [makeElement(kind, { "id-ref": idOf(pick(random, earlier)) })]
        : [];
    if (pairs.length === 0) return references;
    const own = setOf(kind, `${id}-${kind}`, Object.fromEntries(pairs));
    shared.push(own);
    return [...references, own];
  };
  const settings = (id: string): XmlElement[] => [
    ...sets(id, "instance_attributes", PARAMETERS),
    ...sets(id, "meta_attributes", META),
    ...sets(id, "utilization", UTILIZATION),
  ];
  const primitive = (id: string): XmlElement =>
    makeElement(
      "primitive",
      { id, ...(templated.has(id) ? { template: "base" } : DUMMY) },
      settings(id),
    );
  const group = (id: string, members: readonly string[]): XmlElement =>
    makeElement("group", { id }, [
      ...sets(id, "meta_attributes", META),
      ...members.slice(0, 1 + random.below(members.length + 1)).map(primitive),
    ]);
  const clone = (id: string, inner: XmlElement): XmlElement =>
    makeElement("clone", { id }, [...sets(id, "meta_attributes", META), inner]);
  const promotable = setOf("meta_attributes", "dbs-meta_attributes", { promotable: "true" });
  return [
    makeElement("template", { id: "base", ...DUMMY }, settings("base")),
    ...["web", "mail", "dns"].map(primitive),
    group("store", ["pool", "target", "lun"]),
    clone("pings", primitive("ping")),
    clone("filers", group("filer", ["volume", "locks", "shares"])),
    makeElement("clone", { id: "dbs" }, [
      promotable,
      makeElement("primitive", { id: "db", ...STATEFUL }, sets("db", "meta_attributes", META)),
    ]),
  ];
}

function randomConstraints(random: Prng, tops: readonly XmlElement[]): XmlElement[] {
  const pair = (): string[] =>
    sample(random, tops, 2).map((top) =>
      top.name === "group" ? pick(random, idsIn([top])) : idOf(top),
    );
  const sets = (id: string): XmlElement[] => {
    const references = sample(random, tops, 2 + random.below(3)).map((top) =>
      makeElement("resource_ref", { id: idOf(top) }),
    );
    const size = 2 + random.below(3);
    return [references.slice(0, size), references.slice(size)]
      .filter((part) => part.length > 0)
      .map((part, at) => {
        const flags = part.length > 1 && random.below(3) === 0 ? { sequential: "false" } : {};
        return makeElement("resource_set", { id: `${id}-${at}`, ...flags }, part);
      });
  };
  const [[rsc = "", primary = ""], [first = "", second = ""], [located = ""]] = [
    pair(),
    pair(),
    pair(),
  ];
  // oxlint-disable-next-line unicorn/no-thenable -- the name of an XML attribute
  const sequence = { first, then: second };
  return [
    makeElement("rsc_location", { id: "home", rsc: located, node: "ash", score: "50" }),
    makeElement("rsc_colocation", { id: "beside", rsc, "with-rsc": primary, score: "100" }),
    makeElement("rsc_order", { id: "after", kind: "Mandatory", ...sequence }),
    makeElement("rsc_colocation", { id: "together", score: "100" }, sets("together")),
    makeElement("rsc_order", { id: "chain", kind: "Optional" }, sets("chain")),
  ];
}

/** The constraints of earlier moves and bans: permanent, expired, or still in effect. */
function randomMoves(random: Prng, tops: readonly XmlElement[]): XmlElement[] {
  const move = (rsc: string, isBan: boolean): XmlElement => {
    const node = pick(random, NODES);
    const id = isBan ? `cli-ban-${rsc}-on-${node}` : `cli-prefer-${rsc}`;
    const idFor = (part: string): string => (isBan ? `${id}-${part}` : `cli-prefer-${part}-${rsc}`);
    const score = isBan ? "-INFINITY" : "INFINITY";
    const role = rsc === "dbs" ? pick(random, ["Started", "Promoted"]) : "Started";
    const end = ENDS[random.below(ENDS.length + 1)];
    if (end === undefined) return makeElement("rsc_location", { id, rsc, role, node, score });
    const onNode = { attribute: "#uname", operation: "eq", value: node, type: "string" };
    const rule = makeElement("rule", { id: idFor("rule"), score, "boolean-op": "and" }, [
      makeElement("expression", { id: idFor("expr"), ...onNode }),
      makeElement("date_expression", {
        id: idFor(isBan ? "lifetime" : "lifetime-end"),
        operation: "lt",
        end,
      }),
    ]);
    return makeElement("rsc_location", { id, rsc, role }, [rule]);
  };
  return tops.flatMap((top) =>
    [false, true].filter(() => random.below(3) === 0).map((isBan) => move(idOf(top), isBan)),
  );
}

/** A clone runs on the first nodes, and is promoted on the first. Other resources run on one. */
function statusOf(random: Prng, tops: readonly XmlElement[]): XmlElement {
  const placed = tops.map((top) => ({
    top,
    nodes: top.name === "clone" ? NODES.slice(0, 1 + random.below(3)) : [NODES[random.below(4)]],
  }));
  const states = NODES.map((uname, at) => {
    const id = `${at + 1}`;
    const here = placed.filter(({ nodes }) => nodes.includes(uname)).map(({ top }) => top);
    const histories = idsIn(here, ["primitive"]).map((resource) =>
      historyOf(resource, resource === "db" && at === 0 ? "promote" : "start"),
    );
    const online = { in_ccm: "true", crmd: "online", join: "member", expected: "member" };
    return makeElement("node_state", { id, uname, ...online }, [
      makeElement("lrm", { id }, [makeElement("lrm_resources", {}, histories)]),
    ]);
  });
  return makeElement("status", {}, states);
}

function historyOf(id: string, operation: string): XmlElement {
  const key = "1:1:0:00000000-0000-0000-0000-000000000000";
  const result = makeElement("lrm_rsc_op", {
    id: `${id}_last_0`,
    operation_key: `${id}_${operation}_0`,
    operation,
    "transition-key": key,
    "transition-magic": `0:0;${key}`,
    "call-id": "1",
    "rc-code": "0",
    "op-status": "0",
    interval: "0",
  });
  return makeElement("lrm_resource", { id, ...(id === "db" ? STATEFUL : DUMMY) }, [result]);
}

function setOf(kind: string, id: string, pairs: Readonly<Record<string, string>>): XmlElement {
  const nvpairs = Object.entries(pairs).map(([name, value]) =>
    makeElement("nvpair", { id: `${id}-${name}`, name, value }),
  );
  return makeElement(kind, { id }, nvpairs);
}

function idOf({ attributes }: XmlElement): string {
  return attributes["id"] ?? "";
}

function pick<T>(random: Prng, all: readonly T[]): T {
  return all[random.below(all.length)]!;
}

function sample<T>(random: Prng, all: readonly T[], count: number): T[] {
  const left = [...all];
  return Array.from({ length: count }, () => left.splice(random.below(left.length), 1)[0]!);
}
