/** Turns the obstacles that an evaluation of the readiness has found into findings. */
import { type Cib, clusterValue } from "@quorate/cib";
import { type Finding, finding } from "@quorate/health";
import { type Obstacle, type Readiness, distinctObstacles, namesText } from "./readiness-report.ts";

/** The sources of obstacles that are faults, and that raise no problem of their own. */
const FAULTS: ReadonlySet<Obstacle["source"]> = new Set(["machine", "wiring", "ledger", "drill"]);
/** The obstacles that stop all recovery, or lose data. The others concern single resources. */
const OF_CLUSTER: ReadonlySet<Obstacle["kind"]> = new Set(["quorum", "fencing", "replication"]);
const CAUSE_LENGTH_MAX = 200;

export function readinessFindings(readiness: Readiness, cib: Cib): readonly Finding[] {
  const { setupFindings = [] } = readiness;
  // Maintenance changes nothing about the power supply
  if (clusterValue(cib, "maintenance-mode"))
    return setupFindings.filter(({ kind }) => kind === "power-loss");
  return [
    ...setupFindings,
    ...faultFindings(readiness),
    ...placementFindings(readiness),
    ...domainFindings(readiness),
  ];
}

/** One problem for the whole cluster, because one fault usually breaks several failovers. */
function faultFindings(readiness: Readiness): readonly Finding[] {
  const [first, ...more] = distinctObstacles(readiness).filter(({ source }) => FAULTS.has(source));
  if (first === undefined) return [];
  const others = more.length === 0 ? "" : ` (and ${more.length} more)`;
  return [finding("failover-fault", { cause: shortened(first.cause) + others })];
}

function placementFindings({ nodes }: Readiness): readonly Finding[] {
  return nodes.flatMap(({ node, obstacles }) => {
    const own = obstacles.filter(({ kind }) => kind === "placement");
    if (own.length === 0) return [];
    const resources = namesText([...new Set(own.flatMap((one) => one.resources))]);
    const cause = own.find(({ source }) => !FAULTS.has(source))?.cause;
    const reason = cause === undefined ? "its start would fail" : shortened(cause);
    return finding("no-failover", { node, resources, cause: reason });
  });
}

/** One problem names all domains. A resource that is down already has its own. */
function domainFindings({ domains }: Readiness): readonly Finding[] {
  const all = domains.flatMap(({ name, obstacles }) =>
    obstacles.flatMap((one) => (one.kind === "down" ? [] : { ...one, name })),
  );
  const ofCluster = all.filter(({ kind }) => OF_CLUSTER.has(kind));
  const worst = ofCluster.length > 0 ? ofCluster : all;
  const [first] = worst;
  if (first === undefined) return [];
  const facts = {
    domains: namesText([...new Set(worst.map(({ name }) => name))]),
    resources: namesText([...new Set(worst.flatMap(({ resources }) => resources))]),
    cause: shortened(first.cause),
    example: first.name,
  };
  return [finding(worst === ofCluster ? "domain-loss" : "no-failover/domain", facts)];
}

function shortened(cause: string): string {
  return cause.length > CAUSE_LENGTH_MAX ? `${cause.slice(0, CAUSE_LENGTH_MAX)}..` : cause;
}
