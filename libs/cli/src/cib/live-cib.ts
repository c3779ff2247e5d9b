/** The running CIB as a tree, for commands that must look before they change. */
import { type Cib, parseCib } from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import { QuorateError } from "@quorate/core";
import { issueLine } from "@quorate/terminal";

/** Where one program answers many calls, most find the same. */
let last: { readonly xml: string; readonly cib: Cib } | null = null;

/**
 * `latest`: with every change that any node has acknowledged.
 * @throws QuorateError of the connection; QUORATE_CIB_INVALID when this program knows less than the
 *  server.
 */
export async function fetchCib(
  client: QuorateClient,
  options: { readonly latest?: boolean } = {},
): Promise<Cib> {
  const { xml } = await client.cibQuery("all", options);
  if (last?.xml === xml) return last.cib;
  const loaded = parseCib(xml);
  if (loaded.ok) {
    last = { xml, cib: loaded.value.cib };
    return last.cib;
  }
  throw new QuorateError(
    "QUORATE_CIB_INVALID",
    `the running CIB cannot be read:\n${loaded.error.issues.map((issue) => issueLine("live CIB", issue)).join("\n")}`,
  );
}
