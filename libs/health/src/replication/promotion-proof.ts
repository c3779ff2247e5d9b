/**
 * Reads what our database agents publish: the record of the last primary, and why a copy is not
 * promoted. Source: docs/adr/0048-proven-promotions.md.
 */
import { type Cib, type XmlElement, child, clusterOption } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { isActiveOn, isPromotedOn, transientAttribute } from "@quorate/replica";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";
import { type ReplicatedPrimitive, replicatedPrimitives } from "./running-copies.ts";

export interface PromotionState extends ReplicatedPrimitive {
  readonly primitive: ResourceId;
  /** That of the record, or "0" if there is none. */
  readonly generation: string;
  readonly isAsynchronous: boolean;
  /** The nodes on which a loss has been accepted, also for an earlier generation. */
  readonly acceptedOn: readonly NodeName[];
  readonly primary: NodeName | null;
  /** The copies that run, each with its agent's reason for waiting, or null. */
  readonly waits: ReadonlyMap<NodeName, string | null>;
}

const CAUSE_LENGTH_MAX = 200;

export function promotionStates(cib: Cib): readonly PromotionState[] {
  return [...replicatedPrimitives(cib)].map(([primitive, definition]) => {
    const record = (clusterOption(cib, `${primitive}_SYNC_STATE`) ?? "").split(" ");
    const online = (child(cib.root, "status")?.children ?? [])
      .filter(isOnline)
      .map(({ attributes }) => attributes["uname"] ?? "");
    const running = online.filter((node) => isActiveOn(cib, primitive, node));
    const waitOn = (node: NodeName): string | null =>
      transientAttribute(cib, node, `${primitive}-promotion-wait`) || null;
    return {
      ...definition,
      primitive,
      generation: record.find((word) => word.startsWith("generation="))?.split("=")[1] ?? "0",
      isAsynchronous: record.includes("mode=async"),
      acceptedOn: online.filter(
        (node) => transientAttribute(cib, node, `${primitive}-accept-loss`) !== null,
      ),
      primary: running.find((node) => isPromotedOn(cib, primitive, node)) ?? null,
      waits: new Map(running.map((node) => [node, waitOn(node)])),
    };
  });
}

export function promotionFindings(cib: Cib): readonly Finding[] {
  return promotionStates(cib).flatMap((state) => [
    ...(state.agent === "mariadb" && state.provider === "heartbeat"
      ? [finding("mariadb-setup", { resource: state.primitive })]
      : []),
    ...(state.primary === null ? waitFindings(state) : []),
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

/** Returns at most one finding: that of the reason which is least likely to end by itself. */
function waitFindings({ resource, primitive: id, waits }: PromotionState): readonly Finding[] {
  const waiting = [...waits].flatMap(([node, text]) => {
    if (text === null) return [];
    const [reason, ...rest] = text.slice(0, CAUSE_LENGTH_MAX).split(":");
    return { node, reason, detail: rest.join(":") };
  });
  if (waiting.length === 0) return [];
  const about = { resource, id, peer: waiting.length === 1 ? waiting[0]!.node : "NODE" };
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
