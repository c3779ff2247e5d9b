/**
 * Draws the resources and constraints of a site. A resource depends only on earlier ones, so only a
 * ping rule can close a cycle. Settings that allow two copies by design are left out.
 */
import type { Dice } from "./dice.ts";
import {
  type AgentType,
  type Pairs,
  type Site,
  type SitePrimitive,
  type SiteResource,
  isPing,
  nodeNames,
  primitivesOf,
} from "./site.ts";

type Shape = Pick<Site, "kind" | "nodes">;

const WORK_MS = [5, 50, 50, 300, 300, 1_000, 3_000];
const SLOW_WORK_MS = [10_000, 10_000, 10_000, 30_000, 120_000];
const CHECK_MS = [5, 50, 50, 300, 1_500];
const POLICIES = ["restart", "stop", "block", "standby", "fence"];
const META = {
  "resource-stickiness": ["1", "100", "INFINITY"],
  "migration-threshold": ["1", "2"],
  "failure-timeout": ["0", "5s"],
  "multiple-active": ["stop_start", "stop_unexpected"],
  priority: ["1", "10"],
};
const SHAPES = [
  "service",
  "disk",
  "guest",
  "group",
  "group",
  "database",
  "database",
  "clone",
  "cloned-disk",
  "cloned-group",
  "ping",
];

export function drawConfiguration(
  dice: Dice,
  shape: Shape,
): Pick<Site, "resources" | "constraints"> {
  const count = 2 + dice.below(shape.kind === "faults" ? 2 : 3);
  const resources = Array.from({ length: count }, (_, at) => drawResource(dice, at + 1, shape));
  const hasSet = count > 2 && dice.percent(25);
  const constraints = resources.flatMap((resource, at) => {
    const isTied = at > (hasSet ? 2 : 0) && dice.percent(80);
    const primary = isTied ? dice.oneOf(resources.slice(0, at)) : null;
    const closesCircle = primary !== null && isPing(resource.id) && !isPing(primary.id);
    return [
      ...(primary === null ? [] : drawTies(dice, primary, resource)),
      ...(closesCircle && dice.percent(50)
        ? [pingRule(`circle-${resource.id}`, primary, resource)]
        : []),
      ...(dice.percent(35) ? [drawLocation(dice, resource, shape)] : []),
    ];
  });
  if (hasSet) constraints.push(...drawSets(dice, resources.slice(0, 3)));
  return { resources, constraints };
}

function drawResource(dice: Dice, number: number, { kind, nodes }: Shape): SiteResource {
  const primitive = (name: string, agent: AgentType, meta: Pairs = {}): SitePrimitive => ({
    id: `${name}${number}`,
    agent,
    workMs: dice.oneOf(kind !== "faults" && dice.percent(3) ? SLOW_WORK_MS : WORK_MS),
    checkMs: dice.oneOf(CHECK_MS),
    meta: { ...dice.someOf(8, META), ...meta },
    onFail: drawOnFail(dice, agent),
  });
  const guest = (): SitePrimitive => primitive("vm", "Guest", { "allow-migrate": "true" });
  const group = (): SiteResource => {
    const members = [
      primitive("disk", "Disk"),
      dice.percent(12) ? guest() : primitive("app", "Service"),
    ];
    if (dice.percent(25)) members.push(primitive("ip", "Service"));
    return { id: `group${number}`, kind: "group", members };
  };
  const clone = (member: SiteResource, meta: Pairs = {}): SiteResource => ({
    id: `${member.id}-clone`,
    kind: "clone",
    members: [member],
    meta: {
      ...dice.someOf(50, { notify: ["true"], interleave: ["true"] }),
      ...dice.someOf(15, { ordered: ["true"] }),
      ...dice.someOf(nodes > 3 ? 60 : 15, { "clone-max": ["2"] }),
      ...meta,
    },
  });
  switch (dice.oneOf(SHAPES)) {
    case "disk":
      return primitive("disk", "Disk");
    case "guest":
      return guest();
    case "group":
      return group();
    case "database": {
      const second = dice.someOf(10, { "promoted-max": ["2"] });
      return clone(primitive("db", "Database"), { promotable: "true", ...second });
    }
    case "clone":
      return clone(primitive("web", "Service"), dice.someOf(25, { "globally-unique": ["true"] }));
    case "cloned-disk":
      return clone(primitive("disk", "Disk"));
    case "cloned-group":
      return clone(group());
    case "ping":
      return clone({ ...primitive("ping", "Ping"), parameters: { name: `ping${number}` } });
    default:
      return primitive("app", "Service");
  }
}

function drawOnFail(dice: Dice, agent: AgentType): Pairs {
  const ofRole = agent === "Database" ? ["demote", "demote"] : [];
  return {
    ...dice.someOf(30, { monitor: [...POLICIES, "ignore", ...ofRole] }),
    ...dice.someOf(8, { start: POLICIES, stop: ["block", "fence"] }),
    ...dice.someOf(agent === "Database" ? 15 : 0, { promote: [...POLICIES, ...ofRole] }),
  };
}

/** Draws the constraints by which `dependent` depends on `primary`. */
function drawTies(dice: Dice, primary: SiteResource, dependent: SiteResource): readonly string[] {
  const [inner] = primitivesOf([primary]);
  const { id } = dependent;
  if (inner?.agent === "Ping") return [pingRule(`reach-${id}`, dependent, primary)];
  const followsRole = inner?.agent === "Database" && dice.percent(isClone(dependent) ? 30 : 80);
  const leadsRole =
    dependent.meta?.["promotable"] === "true" && dice.percent(isClone(primary) ? 30 : 80);
  const actions = `${followsRole ? " first-action='promote'" : ""} then-action='${leadsRole ? "promote" : "start"}'`;
  const roles = `${followsRole ? " with-rsc-role='Promoted'" : ""}${leadsRole ? " rsc-role='Promoted'" : ""}`;
  const order = (more = ""): string =>
    `<rsc_order id='order-${id}' first='${primary.id}' then='${id}'${actions}${more}/>`;
  const colocation = (score: string): string =>
    `<rsc_colocation id='with-${id}' rsc='${id}' with-rsc='${primary.id}'${roles} score='${score}'/>`;
  if (dice.percent(55)) return [order(), colocation("INFINITY")];
  if (dice.percent(50))
    return [order(dice.oneOf(["", "", "", " kind='Optional'", " symmetrical='false'"]))];
  return [colocation(dice.oneOf(["INFINITY", "-INFINITY", "50", "-50"]))];
}

function drawSets(dice: Dice, resources: readonly SiteResource[]): readonly string[] {
  const set = (id: string, members: readonly SiteResource[], more = ""): string => {
    const references = members.map((one) => `<resource_ref id='${one.id}'/>`).join("");
    return `<resource_set id='${id}'${more}>${references}</resource_set>`;
  };
  const parallel = ` sequential='false'${dice.percent(30) ? " require-all='false'" : ""}`;
  const sets = dice.percent(50)
    ? set("chain", resources)
    : set("firsts", resources.slice(0, -1), parallel) + set("last", resources.slice(-1));
  const order = `<rsc_order id='order-set'>${sets}</rsc_order>`;
  if (resources.some(isClone) && dice.percent(70)) return [order];
  const together = set("together", resources);
  return [order, `<rsc_colocation id='with-set' score='INFINITY'>${together}</rsc_colocation>`];
}

function drawLocation(dice: Dice, { id }: SiteResource, { nodes }: Shape): string {
  const node = dice.oneOf(nodeNames(nodes));
  const score = dice.oneOf(["50", "500", "INFINITY", "-INFINITY"]);
  if (dice.percent(50))
    return `<rsc_location id='place-${id}' rsc='${id}' node='${node}' score='${score}'/>`;
  const tests = [`'#uname' operation='eq' value='${node}'`, `'rack' operation='eq' value='a'`];
  return ruleXml(`place-${id}`, id, score, dice.oneOf(tests));
}

function pingRule(id: string, placed: SiteResource, ping: SiteResource): string {
  const name = primitivesOf([ping])[0]!.id;
  return ruleXml(id, placed.id, "-INFINITY", `'${name}' operation='not_defined'`);
}

function ruleXml(id: string, resource: string, score: string, test: string): string {
  const rule = `<rule id='${id}-rule' score='${score}'><expression id='${id}-test' attribute=${test}/></rule>`;
  return `<rsc_location id='${id}' rsc='${resource}'>${rule}</rsc_location>`;
}

function isClone(resource: SiteResource): boolean {
  return "kind" in resource && resource.kind === "clone";
}
