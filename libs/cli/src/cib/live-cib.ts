/** Fetches and parses the live CIB, for commands that read it before they change it. */
import { type Cib, parseCib } from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import { QuorateError, SECRET_MASK } from "@quorate/core";
import { issueLine } from "@quorate/terminal";

/**
 * Caches the last parsed CIB. The executor serves many calls of tools such as `cibadmin` in one
 * process, and most of those calls fetch the same XML.
 */
let last: { readonly xml: string; readonly cib: Cib } | null = null;

/**
 * Fetches the live CIB. If `latest` is true, the result includes every change that any node has
 * acknowledged.
 * @throws QuorateError on a connection error, or QUORATE_CIB_INVALID if the server's CIB is too new
 *   for this version to parse.
 */
export async function fetchCib(
  client: QuorateClient,
  options: Parameters<QuorateClient["cibQuery"]>[1] = {},
): Promise<Cib> {
  const { xml } = await client.cibQuery("all", options);
  if (last?.xml === xml) return last.cib;
  const loaded = parseCib(xml);
  if (loaded.ok) {
    const cib = await withUsableDigests(xml, loaded.value.cib);
    last = { xml, cib };
    return cib;
  }
  throw new QuorateError(
    "QUORATE_CIB_INVALID",
    `the running CIB cannot be read:\n${loaded.error.issues.map((issue) => issueLine("live CIB", issue)).join("\n")}`,
  );
}

/** The scheduler is loaded only for a user who may not read the secrets. */
async function withUsableDigests(xml: string, cib: Cib): Promise<Cib> {
  if (!xml.includes(`op-digest="${SECRET_MASK}"`)) return cib;
  const { withAssumedDigests } = await import("./masked-digests.ts");
  return withAssumedDigests(cib, Date.now());
}
