/**
 * The web console's TLS certificate. The node's own certificate grants full access to the cluster,
 * so the console gets one from a separate CA, which no node or client of the cluster trusts.
 */
import { X509Certificate, createPrivateKey } from "node:crypto";
import { join } from "node:path";
import { QuorateError, isSameNode, reasonOf } from "@quorate/core";
import type { QuorateConfig } from "../config/config-schema.ts";
import type { ConsoleSettings } from "../config/console-settings.ts";
import { readText } from "../files/files.ts";
import { commonKeyOf, consoleKey } from "./derived-keys.ts";
import { readKeyRing } from "./key-ring.ts";
import { tlsFilesOf, writeTlsFiles } from "./tls-files.ts";

export interface ConsoleCertificate {
  /** The certificate chain, as PEM. */
  readonly cert: string;
  readonly key: string;
  /** SHA-256, as browsers show it. */
  readonly fingerprint: string;
  /** The CA's certificate, which is valid for all nodes. Null for the site's own certificate. */
  readonly caFile: string | null;
}

type Config = Pick<QuorateConfig, "cluster" | "node" | "nodes" | "paths">;

/** Allows for clock skew. Some browsers reject a certificate that is valid for several years. */
const BACKDATED_MS = 7 * 86_400_000;

/** Reads the certificate, after issuing or renewing the cluster's. Returns null without TLS. */
export async function consoleCertificate(
  config: Config,
  { tls, url, names }: ConsoleSettings,
): Promise<ConsoleCertificate | null> {
  if (tls === "off") return null;
  if (tls !== "cluster") return { ...(await readPair(tls)), caFile: null };
  const { cluster, node, nodes } = config;
  const paths = { data: join(config.paths.data, "console") };
  const own = nodes.filter(({ name }) => isSameNode(name, node)).map(({ address }) => address);
  await writeTlsFiles({
    paths,
    ring: { key: consoleKey(commonKeyOf(await readKeyRing(config.paths))), former: null },
    cluster: `${cluster} console`,
    node,
    addresses: [...own, new URL(url).hostname.replaceAll(/[[\]]/g, ""), ...names],
    now: new Date(),
    validFrom: new Date(Date.now() - BACKDATED_MS),
  });
  const { caFile, certFile, keyFile } = tlsFilesOf(paths);
  return { ...(await readPair({ certificate: certFile, key: keyFile })), caFile };
}

async function readPair(files: {
  readonly certificate: string;
  readonly key: string;
}): Promise<Omit<ConsoleCertificate, "caFile">> {
  try {
    const [cert, key] = [await readText(files.certificate), await readText(files.key)];
    const leaf = new X509Certificate(cert);
    if (!leaf.checkPrivateKey(createPrivateKey(key))) throw new Error("the key does not match");
    return { cert, key, fingerprint: leaf.fingerprint256 };
  } catch (error) {
    const message =
      `cannot use the certificate ${files.certificate} with the key ${files.key}: ` +
      `${reasonOf(error)}. Expected PEM files, and a key without a passphrase`;
    throw new QuorateError("QUORATE_CONFIG_INVALID", message);
  }
}
