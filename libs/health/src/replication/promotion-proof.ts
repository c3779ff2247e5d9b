/**
 * Reads what our database agents publish: the record of the last primary, and why a copy is not
 * promoted. Source: docs/adr/0048-proven-promotions.md.
 */
import { type Cib, type XmlElement, child, clusterOption } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { isActiveOn, isPromotedOn, transientAttribute } from "@quorate/replica";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";
import { type Comparison, compareProgress } from "./copy-progress.ts";
import { type ReplicatedPrimitive, replicatedPrimitives } from "./running-copies.ts";

export interface PromotionState extends ReplicatedPrimitive, Comparison {
  readonly primitive: ResourceId;
  /** That of the record, or "0" if there is none. */
  readonly generation: string;
  readonly isAsynchronous: boolean;
  /** Each commit is on `acks` of these servers too. They need not be nodes of the cluster. */
  readonly standbys: readonly string[];
  readonly acks: number;
  /** The nodes on which a loss has been accepted, also for an earlier generation. */
  readonly acceptedOn: readonly NodeName[];
  readonly primary: NodeName | null;
  /** The copies that run, each with its agent's reason for waiting, or null. */
  readonly waits: ReadonlyMap<NodeName, string | null>;
  /** The running MariaDB copies that have transactions of their own, with the last ids of those. */
  readonly errant: ReadonlyMap<NodeName, string>;
}

const CAUSE_LENGTH_MAX = 200;

export function promotionStates(cib: Cib): readonly PromotionState[] {
  return [...replicatedPrimitives(cib)].map(([primitive, definition]) => {
    const record = clusterOption(cib, `${primitive}_SYNC_STATE`) ?? "";
    const online = (child(cib.root, "status")?.children ?? [])
      .filter(isOnline)
      .map(({ attributes }) => attributes["uname"] ?? "");
    const running = online.filter((node) => isActiveOn(cib, primitive, node));
    const waitOn = (node: NodeName): string | null =>
      transientAttribute(cib, node, `${primitive}-promotion-wait`) || null;
    const generation = fieldOf(record, "generation") ?? "0";
    const progress = running.map(
      (node) => [node, transientAttribute(cib, node, `${primitive}-progress`)] as const,
    );
    return {
      ...definition,
      ...compareProgress(new Map(progress), generation),
      primitive,
      generation,
      isAsynchronous: fieldOf(record, "mode") === "async",
      standbys: fieldOf(record, "standbys")?.match(/[^,]+/g) ?? [],
      acks: Number(fieldOf(record, "acks")) || 0,
      acceptedOn: online.filter(
        (node) => transientAttribute(cib, node, `${primitive}-accept-loss`) !== null,
      ),
      primary: running.find((node) => isPromotedOn(cib, primitive, node)) ?? null,
      waits: new Map(running.map((node) => [node, waitOn(node)])),
      errant: new Map(
        running.flatMap((node) => {
          const ids = fieldOf(transientAttribute(cib, node, `${primitive}-copy`), "errant");
          return ids === undefined ? [] : [[node, ids.slice(0, CAUSE_LENGTH_MAX)] as const];
        }),
      ),
    };
  });
}

export function promotionFindings(cib: Cib): readonly Finding[] {
  return promotionStates(cib).flatMap((state) => [
    ...(state.agent === "mariadb" && state.provider === "heartbeat"
      ? [finding("mariadb-setup", { resource: state.primitive })]
      : []),
    ...(state.primary === null ? waitFindings(state) : []),
    ...copyFindings(cib, state),
  ]);
}

/** Returns a warning for each database whose failover needs no proof. */
export function asynchronousWarnings(cib: Cib): readonly string[] {
  return promotionStates(cib)
    .filter(({ isAsynchronous }) => isAsynchronous)
    .map(
      ({ primitive }) =>
        `a failover of ${primitive} can lose acknowledged commits, because its replication is ` +
        "not always synchronous. See docs/recipes/databases.md",
    );
}

function* copyFindings(cib: Cib, state: PromotionState): Iterable<Finding> {
  const { resource, primitive: id, waits, errant } = state;
  for (const node of waits.keys()) {
    const about = { resource, id, node };
    const slots = transientAttribute(cib, node, `${id}-unused-slots`)?.slice(0, CAUSE_LENGTH_MAX);
    if (slots) yield finding("unused-slot", { ...about, cause: slots.replaceAll(",", ", ") });
    const ids = errant.get(node);
    if (ids !== undefined) yield finding("copy-diverged/errant", { ...about, cause: ids });
    else if (fieldOf(transientAttribute(cib, node, `${id}-copy`), "diverged") !== undefined)
      yield finding("copy-diverged/kept", about);
  }
}

/** Reads a list of KEY=VALUE, separated by spaces. */
function fieldOf(text: string | null, key: string): string | undefined {
  const words = text?.split(" ") ?? [];
  return words.find((word) => word.startsWith(`${key}=`))?.slice(key.length + 1);
}

/** Returns at most one finding: that of the reason which is least likely to end by itself. */
function waitFindings(state: PromotionState): readonly Finding[] {
  const { resource, primitive: id, waits, mostAdvanced } = state;
  const waiting = [...waits].flatMap(([node, text]) => {
    if (text === null) return [];
    const [reason, ...rest] = text.slice(0, CAUSE_LENGTH_MAX).split(":");
    return { node, reason, detail: rest.join(":") };
  });
  if (waiting.length === 0) return [];
  const about = { resource, id, peer: mostAdvanced ?? "NODE" };
  const missing = waiting.flatMap((one) => (one.reason === "missing" ? one.detail.split(",") : []));
  if (missing.length > 0) {
    const nodes = [...new Set(missing)].sort().join(", ");
    return [finding("promotion-unproven/missing", { ...about, nodes })];
  }
  const other = waiting.find(({ reason }) => reason !== "applying");
  if (other !== undefined)
    return [
      finding("promotion-unproven/unknown", {
        ...about,
        cause: `on ${other.node}, ${other.detail}`,
      }),
    ];
  const nodes = waiting.map(({ node }) => node).join(", ");
  return [finding("promotion-unproven/applying", { resource, id, nodes })];
}

function isOnline({ attributes }: XmlElement): boolean {
  return attributes["crmd"] === "online";
}
