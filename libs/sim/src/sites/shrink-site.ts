/** Shrinks a failing site, by leaving out one part after the other while it fails in the same way. */
import { type Site, type SiteResource, flatten } from "./site.ts";

const RUNS_MAX = 400;

/** `violationOf` runs a site. Returns `site` itself if that passes. */
export function shrinkSite(site: Site, violationOf: (site: Site) => string | null): Site {
  const wanted = kindOf(violationOf(site));
  let best = site;
  let runs = 0;
  for (let before: Site | null = null; wanted !== null && before !== best;) {
    before = best;
    for (const simplify of SIMPLIFICATIONS)
      for (let at = 0; runs < RUNS_MAX; runs++) {
        const candidate = simplify(best)[at];
        if (candidate === undefined) break;
        if (kindOf(violationOf(candidate)) === wanted) best = candidate;
        else at += 1;
      }
  }
  return best;
}

/** The text of a violation without its names and numbers. */
function kindOf(violation: string | null): string | null {
  return violation?.replace(/\S*\d\S*\s*/g, "") ?? null;
}

/** Each returns sites that are a little simpler. Those that save the most time come first. */
const SIMPLIFICATIONS: readonly ((site: Site) => readonly Site[])[] = [
  (site) => (site.kind === "faults" ? [{ ...site, kind: "scripted" }] : []),
  (site) => withoutSome(site.resources, 1).map((resources) => withResources(site, resources)),
  (site) => withoutSome(site.script, 5).map((script) => ({ ...site, script })),
  (site) => withoutSome(site.script, 1).map((script) => ({ ...site, script })),
  withoutLastNode,
  (site) => withoutSome(site.constraints, 1).map((constraints) => ({ ...site, constraints })),
  (site) => withoutOneKey(site, ["featureLevel", "properties"]),
  (site) => withOneSimpler(site.resources).map((resources) => withResources(site, resources)),
];

function withoutSome<T>(items: readonly T[], count: number): readonly (readonly T[])[] {
  const length = Math.ceil(items.length / count);
  return Array.from({ length }, (_, at) => items.toSpliced(at * count, count));
}

function withoutOneKey<T extends object>(value: T, keys = Object.keys(value)): readonly T[] {
  const without = (key: string): T =>
    Object.fromEntries(Object.entries(value).filter(([name]) => name !== key)) as T;
  return keys.filter((key) => key in value).map(without);
}

function withOneSimpler(resources: readonly SiteResource[]): readonly (readonly SiteResource[])[] {
  return resources.flatMap((one, at) => simpler(one).map((other) => resources.with(at, other)));
}

function simpler(resource: SiteResource): readonly SiteResource[] {
  const metas = withoutOneKey(resource.meta ?? {}).map((meta) => ({ ...resource, meta }));
  if ("agent" in resource)
    return [
      ...withoutOneKey(resource, [
        "onFail",
        "meta",
        "workMs",
        "checkMs",
        "validatesOnlyInStart",
        "provider",
      ]),
      ...metas,
    ];
  const fewer = resource.members.length > 1 ? withoutSome(resource.members, 1) : [];
  const lists = [...fewer, ...withOneSimpler(resource.members)];
  return [...lists.map((members) => ({ ...resource, members })), ...metas];
}

function withResources(site: Site, resources: readonly SiteResource[]): Site {
  const kept = new Set(flatten(resources).map(({ id }) => id));
  const gone = flatten(site.resources).flatMap(({ id }) => (kept.has(id) ? [] : id));
  return withoutMentions({ ...site, resources }, gone);
}

/** The seed decides the size of a cluster with random faults. */
function withoutLastNode(site: Site): readonly Site[] {
  const { kind, nodes } = site;
  if (kind === "faults" || nodes === 2) return [];
  return [withoutMentions({ ...site, nodes: nodes - 1 }, [`n${nodes}`])];
}

function withoutMentions(site: Site, ids: readonly string[]): Site {
  const isKept = (text: string): boolean => !text.split(/[ ':]/).some((word) => ids.includes(word));
  return {
    ...site,
    constraints: site.constraints.filter(isKept),
    script: site.script.filter(isKept),
  };
}
