/**
 * Plans the one change of the CIB that `quorate pvfs2 apply` makes. It adds what the cluster lacks,
 * and sets the values that the description names. It deletes nothing, and leaves all other settings
 * as they are. Pure.
 */
import {
  type Cib,
  type XmlElement,
  attribute,
  clusterOption,
  configuredNodes,
  effectiveMeta,
  findResource,
  makeElement,
  parseScore,
  parseTimeMs,
  resourcesOf,
} from "@quorate/cib";
import { type Intent, metaIntent } from "@quorate/operations";
import { clusterParts } from "./cib-resources.ts";
import { type ClusterDescription, nodesOf } from "./cluster-description.ts";
import {
  HOME_SCORE,
  STICKINESS,
  clusterOptions,
  daemonsOf,
  homeConstraint,
  pairs,
  serverGroup,
} from "./generate-cib.ts";
import { planFencing } from "./plan-fencing.ts";
import type { FileSystemPlan } from "./plan-file-system.ts";
import { holdIntents, serverCountIntent } from "./server-holds.ts";
import { type SitePlan, SiteDraft, idOf } from "./site-draft.ts";

/** The parameters that follow from the description. The others are only defaults. */
const DESCRIBED = /^(?:ip|cidr_netmask|device|directory|fsconfig|alias|port|fsname)$/;
/** The daemon's parameters that depend on how PVFS2 is installed, and so hold for all servers. */
const INSTALLATION = /^(?:daemon|checkutil|accept_lmdb)$/;
const STICKY = "resource-stickiness";

export function planSite(
  description: ClusterDescription,
  plans: readonly FileSystemPlan[],
  cib: Pick<Cib, "root">,
): SitePlan {
  const site = new SiteDraft(cib.root);
  const isEmpty = resourcesOf(cib.root).every((one) => attribute(one, "class") === "stonith");
  if (isEmpty) setUpCluster(site, description);
  else keepTolerance(site, description.pauseTolerance);
  for (const plan of plans) {
    for (const at of plan.fileSystem.servers.keys()) {
      const group = serverGroup(plan.fileSystem, at, description.notify);
      const daemon = daemonsOf(plan.fileSystem)[at]!;
      if (findResource(cib.root, daemon) === null)
        addServer(site, group, { ...plan, daemon, isEmpty });
      else updateServer(site, group, { ...plan, daemon });
      site.placeOnNode(homeConstraint(plan.fileSystem, at));
    }
    site.intents.push(...guardIntents(plan, cib));
  }
  planFencing(site, description);
  const described = plans.flatMap(({ fileSystem }) => daemonsOf(fileSystem));
  for (const { id } of clusterParts(cib).daemons.filter((one) => !described.includes(one.id)))
    site.kept.push(`${id}, which is not in the description`);
  return site.finish();
}

/** Properties and defaults affect every resource, so only a cluster without any gets them. */
function setUpCluster(site: SiteDraft, description: ClusterDescription): void {
  const { pauseTolerance } = description;
  // The cluster may have further nodes, such as a witness
  const nodeCount = Math.max(nodesOf(description).length, configuredNodes(site.root).length);
  const options = clusterOptions(pauseTolerance ?? "", nodeCount);
  // The cluster gives itself a tolerance, which the description overrides
  const settings = Object.entries(options).filter(([name]) =>
    name === "pause-tolerance" ? pauseTolerance !== null : clusterOption(site, name) === null,
  );
  site.intents.push({ kind: "property", settings: new Map(settings) });
  if (!wouldFailBack(site)) return;
  const defaults = pairs("meta_attributes", "rsc-defaults", { [STICKY]: STICKINESS });
  site.define(makeElement("rsc_defaults", {}, [defaults]));
}

/** True for the default stickiness that `quorate init` sets, for example. */
function wouldFailBack(site: SiteDraft): boolean {
  return parseScore(effectiveMeta(site, "", STICKY)) <= Number(HOME_SCORE);
}

function keepTolerance(site: SiteDraft, wanted: string | null): void {
  const live = clusterOption(site, "pause-tolerance");
  if (wanted === null || (live !== null && parseTimeMs(live) === parseTimeMs(wanted))) return;
  site.kept.push(
    `pause-tolerance, which is ${live ?? "unset"}. To change it: ` +
      `quorate property set pause-tolerance=${wanted}`,
  );
}

function addServer(
  site: SiteDraft,
  group: XmlElement,
  { fileSystem, daemon, isEmpty }: FileSystemPlan & { daemon: string; isEmpty: boolean },
): void {
  site.define(group);
  // Otherwise the server would fail only when the outage has made it part of the file system
  const model = clusterParts(site).daemons.find(({ id }) => daemonsOf(fileSystem).includes(id));
  const inherited = [...(model?.parameters ?? [])].filter(([name]) => INSTALLATION.test(name));
  site.setParameters(
    daemon,
    inherited.map(([name, wanted]) => ({ name, live: null, wanted })),
  );
  if (!isEmpty && wouldFailBack(site))
    site.intents.push(metaIntent([idOf(group)], [STICKY, STICKINESS]));
}

function updateServer(
  site: SiteDraft,
  group: XmlElement,
  { fileSystem, established, daemon }: FileSystemPlan & { readonly daemon: string },
): void {
  const isFixed = established.includes(daemon);
  const isDescribed = (name: string): boolean =>
    DESCRIBED.test(name) || (name === "fstype" && fileSystem.fstype !== null);
  for (const member of group.children) {
    const id = idOf(member);
    const isAlarm = attribute(member, "type") === "PVFS2-notify";
    if (findResource(site.root, id) === null) {
      // A new member before the daemon would restart it. The checks report one that it needs
      if (isFixed && !isAlarm) continue;
      site.define(member);
      const position = isAlarm ? null : ({ side: "before", id: daemon } as const);
      site.intents.push({ kind: "group", group: idOf(group), members: [id], position });
    } else if (!isAlarm) {
      const differing = site.differences(member).filter(({ name }) => isDescribed(name));
      if (!isFixed) site.setParameters(id, differing);
      else site.obstacles.push(...differing.flatMap((one) => conflictOf(id, one)));
    }
  }
}

/** Either side may be the mistake, and the wrong choice would stop the server. */
function conflictOf(
  id: string,
  { name, live, wanted }: { name: string; live: string | null; wanted: string },
): readonly string[] {
  if (live === null) return [];
  return [
    `${id} has ${name}=${live}, but the description says ${wanted}. Correct the description. ` +
      `If it is right, first run: quorate resource update ${id} ${name}=${wanted}`,
  ];
}

function guardIntents(
  { fileSystem, joining }: FileSystemPlan,
  cib: Pick<Cib, "root">,
): readonly Intent[] {
  const daemons = daemonsOf(fileSystem);
  const missing = daemons.filter((id) => findResource(cib.root, id) === null);
  if (joining.length === 0) return [serverCountIntent(missing, daemons.length)];
  return holdIntents(cib, fileSystem, [...new Set([...missing, ...joining])]);
}
