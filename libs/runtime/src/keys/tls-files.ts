/**
 * Writes the TLS files for a cluster with `secure: true`. Each node issues its own certificate,
 * signed with the CA key that it derives from the cluster key.
 */
import { type KeyObject, X509Certificate, createPrivateKey, createPublicKey } from "node:crypto";
import { mkdir } from "node:fs/promises";
import { isIP } from "node:net";
import { join } from "node:path";
import { isQuorateError } from "@quorate/core";
import type { TlsFiles } from "../bus/bus-link.ts";
import type { QuorateConfig } from "../config/config-schema.ts";
import { readText, writeDurable } from "../files/files.ts";
import type { Authority } from "./certificates.ts";
import { authorityKey, commonKeyOf, pinOf, shortKeyId, validKeysOf } from "./derived-keys.ts";
import type { KeyRing } from "./key-ring.ts";

export interface TlsFilesOptions {
  readonly paths: Pick<QuorateConfig["paths"], "data">;
  readonly ring: KeyRing;
  /** A cluster key that has just been retired. Other nodes may still use it for a few seconds. */
  readonly retired?: string | null;
  readonly cluster: string;
  readonly node: string;
  /** The node's addresses and host names, in addition to its node name and localhost. */
  readonly addresses: readonly string[];
  readonly now: Date;
  /** The start of a new certificate's validity. Defaults to a fixed date in the past. */
  readonly validFrom?: Date;
}

const DAY_MS = 86_400_000;
const VALIDITY_MS = 365 * DAY_MS;
/**
 * The start of every node certificate's validity. It is a fixed date, because a time taken from a
 * wrong clock could be in the future.
 */
const VALID_FROM_MS = Date.UTC(2020, 0, 1);
const LOCAL = ["localhost", "127.0.0.1", "::1"];
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/**
 * Returns the paths of the TLS files. `ca.pem` holds the trusted CA, or two CAs during a key
 * rotation. `node.pem` holds the node's certificate, its CA's certificate and the private key;
 * these three share one file so that a power failure cannot leave them mismatched.
 */
export function tlsFilesOf({ data }: Pick<QuorateConfig["paths"], "data">): TlsFiles {
  const own = join(data, "tls", "node.pem");
  return { caFile: join(data, "tls", "ca.pem"), certFile: own, keyFile: own };
}

/**
 * Creates the TLS files, or renews them if keys or addresses have changed or the certificate is due
 * for renewal. Returns true if anything was written, in which case the files must be reloaded.
 */
export async function writeTlsFiles(options: TlsFilesOptions): Promise<boolean> {
  const { paths, ring } = options;
  const files = tlsFilesOf(paths);
  const steps: (() => Promise<boolean>)[] = [
    () => renewAuthorities(files.caFile, options),
    () => renewNode(files.certFile, options),
  ];
  // Order the writes so that the certificate in use is always signed by a trusted CA.
  if (ring.former === null) steps.reverse();
  await mkdir(join(paths.data, "tls"), { recursive: true, mode: 0o700 });
  let isChanged = false;
  for (const step of steps) isChanged = (await step()) || isChanged;
  return isChanged;
}

async function renewAuthorities(file: string, options: TlsFilesOptions): Promise<boolean> {
  const { ring, retired = null, cluster } = options;
  const keys = new Set([...validKeysOf(ring), ...(retired === null ? [] : [retired])]);
  const authorities = [...keys].map((key) => authorityOf(key, cluster));
  const wanted = authorities.map(({ key }) => pinOf(createPublicKey(key)).toString("hex"));
  const present = certificatesIn(await textOf(file)).map((one) => one.pin);
  if (present.toSorted().join() === wanted.toSorted().join()) return false;
  const { authorityCertificate } = await import("./certificates.ts");
  const made = await Promise.all(authorities.map(authorityCertificate));
  await writeDurable(file, made.join(""), 0o644);
  return true;
}

async function renewNode(file: string, options: TlsFilesOptions): Promise<boolean> {
  const { ring, cluster, node, now } = options;
  const authority = authorityOf(commonKeyOf(ring), cluster);
  const hosts = hostsOf(options);
  const present = await textOf(file);
  if (isGood(present, { issuer: createPublicKey(authority.key), hosts, now })) return false;
  const { authorityCertificate, issueCertificate } = await import("./certificates.ts");
  // The clock may be years behind, so make sure that the new certificate does not expire before the
  // current certificate.
  const presentUntilMs = certificatesIn(present)[0]?.certificate.validToDate.getTime() ?? 0;
  const { certificate, key } = await issueCertificate(authority, {
    name: node,
    hosts,
    notBefore: options.validFrom ?? new Date(VALID_FROM_MS),
    notAfter: new Date(
      Math.max(Math.max(now.getTime(), VALID_FROM_MS) + VALIDITY_MS, presentUntilMs),
    ),
  });
  await writeDurable(file, certificate + (await authorityCertificate(authority)) + key, 0o600);
  return true;
}

/**
 * Returns the CA for a cluster key. The CA's name includes the key's id, so that the CAs of
 * different cluster keys are never confused.
 */
function authorityOf(key: string, cluster: string): Authority {
  return { key: authorityKey(key), name: `Quorate ${cluster} ${shortKeyId(key)}` };
}

interface Hosts {
  readonly names: readonly string[];
  readonly addresses: readonly string[];
}

function hostsOf({ node, addresses }: TlsFilesOptions): Hosts {
  // Strip the zone of a link-local address, which is meaningful only on this machine.
  const all = [node, ...addresses, ...LOCAL].map((host) => host.replace(/%.*$/, "").toLowerCase());
  const hosts = [...new Set(all)];
  return {
    names: hosts.filter((host) => isIP(host) === 0),
    addresses: hosts.filter((host) => isIP(host) !== 0),
  };
}

interface Wanted {
  readonly issuer: KeyObject;
  readonly hosts: Hosts;
  readonly now: Date;
}

function isGood(text: string, { issuer, hosts, now }: Wanted): boolean {
  const certificate = certificatesIn(text)[0]?.certificate;
  if (certificate === undefined || !certificate.verify(issuer)) return false;
  const isTooEarly = Math.max(now.getTime(), VALID_FROM_MS) < certificate.validFromDate.getTime();
  if (isTooEarly || now.getTime() > certificate.validToDate.getTime() - VALIDITY_MS / 2)
    return false;
  const named = certificate.subjectAltName?.split(", ").length ?? 0;
  return (
    named === hosts.names.length + hosts.addresses.length &&
    hosts.names.every((name) => certificate.checkHost(name) !== undefined) &&
    hosts.addresses.every((address) => certificate.checkIP(address) !== undefined) &&
    hasKeyOf(text, certificate)
  );
}

function hasKeyOf(text: string, certificate: X509Certificate): boolean {
  try {
    return certificate.checkPrivateKey(createPrivateKey(text));
  } catch {
    return false;
  }
}

interface Found {
  readonly certificate: X509Certificate;
  /** The hash of the certificate's public key, in hexadecimal. */
  readonly pin: string;
}

/**
 * Parses the certificates in a PEM text. Returns an empty list if any certificate is unreadable, so
 * that all are reissued.
 */
function certificatesIn(text: string): readonly Found[] {
  try {
    return [...text.matchAll(CERTIFICATE)].map(([pem]) => {
      const certificate = new X509Certificate(pem);
      return { certificate, pin: pinOf(certificate.publicKey).toString("hex") };
    });
  } catch {
    return [];
  }
}

async function textOf(file: string): Promise<string> {
  try {
    return await readText(file);
  } catch (error) {
    if (isQuorateError(error) && error.code === "QUORATE_NOT_FOUND") return "";
    throw error;
  }
}
