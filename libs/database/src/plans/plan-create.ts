/** Plans `quorate database create`. */
import type { NodeName, ResourceId } from "@quorate/core";
import { isInNetwork, isSameAddress } from "@quorate/health";
import type { CreateJob, DebianCluster } from "../job.ts";
import { type DebianServer, clusterOf, namesOf } from "../layout.ts";
import { type Adopted, adoptionRefusals, listensOn, replicationSettings } from "./adoption.ts";
import {
  type SurveyedNode,
  differences,
  displacedOn,
  missingLocales,
  ownAddress,
  placeRefusals,
  portRefusals,
} from "./node-refusals.ts";
import { COPY_MS, type Plan, type StepDraft, refused, workOf } from "./planned-steps.ts";

export interface CreateRequest {
  readonly id: string;
  readonly name: ResourceId;
  readonly server: DebianServer;
  readonly address: string;
  readonly prefix: number;
  readonly readAddress: string | null;
  readonly isSynchronous: boolean;
  readonly rewinds: boolean;
  readonly source: NodeName;
  readonly origin:
    | ({ readonly kind: "adopted" } & Adopted)
    | { readonly kind: "new"; readonly locale: string; readonly verifier: string };
  readonly nodes: readonly SurveyedNode[];
}

/** An empty database, and the WAL until a standby follows. */
export const SPARE_BYTES: number = 128 * 2 ** 20;

export function planCreate(request: CreateRequest): Plan {
  const source = request.nodes.find(({ node }) => node === request.source)!;
  const reasons = [
    ...clusterRefusals(request),
    ...request.nodes.flatMap((one) => nodeRefusals(request, one, source)),
  ];
  if (reasons.length > 0) return refused([...new Set(reasons)]);
  const job = jobOf(request, ownAddress(source.machine, request)!);
  const others = job.nodes.filter((node) => node !== job.source);
  const undo = [job.source, ...others].map((node) => ({ node, action: "undo", text: "undoing" }));
  return workOf(job, { needs: job.nodes, steps: stepsOf(job), undo, notes: notesOf(job) });
}

function clusterRefusals(request: CreateRequest): string[] {
  const { nodes, address, prefix, readAddress, isSynchronous } = request;
  const reasons: string[] = [];
  if (nodes.length < 2) reasons.push("a replicated database needs at least two nodes");
  if (nodes.length === 2 && isSynchronous) {
    reasons.push(
      "with two nodes, synchronous commits stop while either is down. Add a third node, or use " +
        "--asynchronous, with which a failover can lose the last commits",
    );
  }
  if (readAddress !== null && isSameAddress(readAddress, address))
    reasons.push("--read-address must differ from --address");
  if (readAddress !== null && !isInNetwork(readAddress, request))
    reasons.push(`--read-address must be in the network of ${address}/${prefix}`);
  const used = nodes.flatMap(({ machine }) => [
    ...machine.answering,
    ...machine.networks.map((one) => one.address),
  ]);
  for (const wanted of [address, readAddress ?? ""])
    if (used.some((one) => isSameAddress(one, wanted)))
      reasons.push(`a machine already has the address ${wanted}. Choose a free one`);
  return reasons;
}

function nodeRefusals(request: CreateRequest, one: SurveyedNode, source: SurveyedNode): string[] {
  const { server, origin, address, prefix, nodes } = request;
  const survey = origin.kind === "adopted" ? origin.survey : null;
  const locales = origin.kind === "adopted" ? origin.survey.locales : [origin.locale];
  const isReachable = ownAddress(one.machine, request) !== undefined;
  return [
    ...(isReachable ? [] : [`${one.node} has no address in the network of ${address}/${prefix}`]),
    ...differences(one, source, server),
    ...missingLocales(one, locales),
    ...(origin.kind === "adopted" && one === source
      ? [
          ...adoptionRefusals(one, server, { ...origin, nodeCount: nodes.length }),
          ...portRefusals(one, server),
        ]
      : placeRefusals(one, server, (survey?.bytes ?? 0) + SPARE_BYTES)),
  ];
}

function jobOf(request: CreateRequest, sourceAddress: string): CreateJob {
  const { nodes, origin, ...common } = request;
  const { name, server, source, rewinds } = request;
  const survey = origin.kind === "adopted" ? origin.survey : null;
  const displaced = nodes
    .filter(({ node }) => survey === null || node !== source)
    .map(({ node, machine }) => [node, displacedOn(machine, server)] as const)
    .filter((pair): pair is readonly [NodeName, DebianCluster] => pair[1] !== undefined);
  return {
    ...common,
    verb: "create",
    clone: namesOf(name).clone,
    nodes: nodes.map(({ node }) => node),
    sourceAddress,
    displaced: Object.fromEntries(displaced),
    settings: replicationSettings(server, { source: survey, rewinds }),
    origin:
      origin.kind === "new"
        ? origin
        : {
            kind: "adopted",
            system: origin.survey.system,
            startMode: origin.cluster.startMode,
            needsRestart: !listensOn(origin.survey, sourceAddress),
          },
  };
}

/** The servers do not survive a reboot before the hand-over, so a run resumes from its start. */
function stepsOf({ nodes, source, server, origin, clone }: CreateJob): readonly StepDraft[] {
  const others = nodes.filter((node) => node !== source);
  const cluster = clusterOf(server);
  const isNew = origin.kind === "new";
  const on = (targets: readonly NodeName[], action: string, text: string): StepDraft[] =>
    targets.map((node) => ({ node, action, text, timeoutMs: COPY_MS }));
  return [
    ...on(isNew ? nodes : others, "prepare", `preparing ${server.configDirectory}`),
    ...on([source], "source", isNew ? `creating ${cluster}` : `opening ${cluster} to the nodes`),
    ...on(others, "copy", `copying the data from ${source} to ${server.dataDirectory}`),
    ...on([source], "ready", "checking the resources"),
    ...on(others, "catch-up", `catching up with ${source}`),
    { node: source, action: "hand-over", text: `stopping ${cluster}, and adding ${clone}` },
    { node: source, action: "await-commit", text: "starting the database", isResumePoint: true },
  ];
}

function notesOf({ origin, server, rewinds, isSynchronous }: CreateJob): readonly string[] {
  const cluster = clusterOf(server);
  const notes: string[] = [];
  if (origin.kind === "adopted" && origin.needsRestart)
    notes.push(`${cluster} restarts twice: now, to listen on the network, and after the copies.`);
  else if (origin.kind === "adopted")
    notes.push(`${cluster} serves during the copies, and then restarts once.`);
  if (!isSynchronous) notes.push("A failover can lose the last commits (--asynchronous).");
  else if (rewinds)
    notes.push("A former primary is rewound, which drops commits that no standby has confirmed.");
  return notes;
}
