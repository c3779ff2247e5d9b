/** Fetches a stored scheduler decision and its input CIB, by decision id or transition number. */
import { promisify } from "node:util";
import { inflate } from "node:zlib";
import { type Cib, parseCib } from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import { QuorateError, isQuorateError } from "@quorate/core";
import { type DecisionOutline, withAssumedDigests } from "@quorate/scheduler";
import type { KeptDecision } from "@quorate/wire";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";

export interface FetchedDecision {
  readonly decision: KeptDecision;
  readonly cib: Cib;
  /** A summary of the scheduler's result at the time when the decision was made. */
  readonly outline: DecisionOutline;
}

const expand = promisify<Uint8Array, { maxOutputLength: number }, Buffer>(inflate);

/** Limit on the decompressed size. Quorate never stores a larger decision document. */
const DOCUMENT_BYTES_MAX = 512 * 1_048_576;
const PARTS = ["fencing", "actions", "places", "graph", "warnings"] as const;

/**
 * @throws CommandFailure if the decision does not exist
 * @throws QuorateError QUORATE_STORE_CORRUPT if the stored document cannot be read
 */
export async function fetchDecision(client: QuorateClient, id: number): Promise<FetchedDecision> {
  const { decision, document } = await client.getDecision(id).catch((error: unknown) => {
    if (isQuorateError(error) && error.code === "QUORATE_NOT_FOUND")
      throw new CommandFailure(
        EXIT.notFound,
        `${error.message}. \`quorate history list\` shows the stored decisions.`,
      );
    throw error;
  });
  const { cib, outline } = await openDocument(document, id);
  return { decision, cib: withAssumedDigests(cib, decision.atMs), outline };
}

/**
 * Fetches the latest decision that started the given transition.
 * @throws the same errors as `fetchDecision`
 */
export async function fetchTransition(
  client: QuorateClient,
  transition: number,
): Promise<FetchedDecision> {
  const { decisions, node, dc } = await client.listDecisions();
  const found = decisions.find((one) => one.transition === transition);
  if (found !== undefined) return fetchDecision(client, found.id);
  const elsewhere =
    dc === null || dc === node ? "" : `; the DC is now ${dc}, query it with --connect`;
  throw new CommandFailure(
    EXIT.notFound,
    `${node} has no stored decision for transition ${transition}${elsewhere}. ` +
      "`quorate history list` shows the stored decisions.",
  );
}

async function openDocument(
  bytes: Uint8Array,
  id: number,
): Promise<Omit<FetchedDecision, "decision">> {
  const damaged = (why: string, cause?: unknown): QuorateError =>
    new QuorateError("QUORATE_STORE_CORRUPT", `decision ${id} cannot be read: ${why}`, { cause });
  let document: unknown;
  try {
    document = JSON.parse(
      (await expand(bytes, { maxOutputLength: DOCUMENT_BYTES_MAX })).toString("utf8"),
    );
  } catch (error) {
    throw damaged("it is damaged", error);
  }
  if (!isDocument(document)) throw damaged("this version of quorate does not support its format");
  const loaded = parseCib(document.cib);
  if (!loaded.ok) throw damaged("its CIB is not valid in this version of quorate");
  return { cib: loaded.value.cib, outline: document.outline };
}

function isDocument(value: unknown): value is { cib: string; outline: DecisionOutline } {
  if (
    typeof value !== "object" ||
    value === null ||
    !("cib" in value) ||
    typeof value.cib !== "string" ||
    !("outline" in value)
  )
    return false;
  const outline = value.outline as Partial<Record<string, unknown>> | null;
  return (
    typeof outline === "object" &&
    outline !== null &&
    PARTS.every(
      (part) =>
        Array.isArray(outline[part]) && outline[part].every((line) => typeof line === "string"),
    )
  );
}
