/** Checks host names and the resolution of the names of nodes and of PVFS2 servers. */
import { isSameNode } from "@quorate/core";
import { type Fault, error, warning } from "./fault.ts";
import { listed } from "./lists.ts";
import { isSameAddress } from "./network.ts";
import type { Fact } from "./node-facts.ts";
import type { Site } from "./preflight-input.ts";

export const PASSED = "host names match the node names and resolve correctly";
const LOOPBACK = /^(?:127\.|::1$)/;

export function* checkNames(site: Site): Iterable<Fault> {
  for (const { node, hostname, names } of site.reported) {
    const isOwn = [hostname, hostname.replace(/\..*$/, "")].some((name) => isSameNode(name, node));
    const text = `its host name is ${hostname}, which logs and some agents use instead of the node name`;
    if (!isOwn) yield warning(node, text, `hostnamectl set-hostname ${node}`);
    yield* names.flatMap((name) => lookupFault(site, node, name) ?? []);
  }
}

export function* checkServerNames({ workers }: Site): Iterable<Fault> {
  for (const { node, pvfs2Names } of workers) {
    for (const { cause, remedy, failing, isolated } of pvfs2Names) {
      yield { ...error(node, cause, remedy), prevents: failing };
      if (isolated.length === 0) continue;
      const text = `${cause}, so other servers cannot create files`;
      yield { ...error(node, text, remedy), prevents: isolated, isFatal: true };
    }
  }
}

function lookupFault(site: Site, node: string, { name, addresses }: Fact<"names">): Fault | null {
  if (addresses === null) {
    const text = `looking up ${name} takes seconds: the name server does not answer`;
    return warning(node, text, "fix /etc/resolv.conf, or add the nodes to /etc/hosts");
  }
  const configured = site.needs.nodes.find((one) => isSameNode(one.name, name))?.address ?? null;
  // If the cluster reaches the node by host name, the name must resolve
  const isUsed = configured !== null && !isSameAddress(configured, configured);
  const own = [...(configured === null || isUsed ? [] : [configured]), ...addressesOf(site, name)];
  const isRight = addresses.some((address) => {
    const isItself = isSameNode(name, node) && LOOPBACK.test(address);
    return isItself || own.some((one) => isSameAddress(one, address));
  });
  const isUnknown = addresses.length === 0 || own.length === 0;
  if (isRight || (isUnknown && !isUsed)) return null;
  const [address] = own;
  const hostsFix = address === undefined ? "" : `add "${address} ${name}" to /etc/hosts, or `;
  const text =
    addresses.length === 0
      ? `the name ${name} does not resolve`
      : `the name ${name} resolves to ${listed(addresses)}, which ${name} does not have`;
  return (isUsed ? error : warning)(node, text, `${hostsFix}fix the DNS`);
}

function addressesOf({ reported }: Site, name: string): readonly string[] {
  return (reported.find(({ node }) => isSameNode(node, name))?.interfaces ?? [])
    .flatMap(({ addresses }) => addresses.map(({ address }) => address))
    .filter((address) => !LOOPBACK.test(address) && !address.startsWith("fe80"));
}
