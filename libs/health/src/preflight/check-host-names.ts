/** Checks host names and the resolution of node names. */
import { isSameNode } from "@quorate/core";
import type { NameFacts } from "./node-facts.ts";
import { isSameAddress } from "./network.ts";
import {
  type PreflightInput,
  type ReportedFacts,
  listed,
  reportedFacts,
} from "./preflight-input.ts";
import type { PreflightRow } from "./report-row.ts";

export function checkNames(input: PreflightInput): readonly PreflightRow[] {
  const reported = reportedFacts(input);
  return reported.flatMap((one) => [
    ...hostNameRows(one),
    ...one.facts.names.flatMap((name) => nameRows(input, one, name)),
  ]);
}

function hostNameRows({ node, facts: { hostname } }: ReportedFacts): readonly PreflightRow[] {
  const isOwn = [hostname, hostname.replace(/\..*$/, "")].some((name) => isSameNode(name, node));
  if (isOwn) return [];
  const text = `its host name is ${hostname}, which logs and some agents use instead of the node name`;
  return [row(node, "warning", text, `hostnamectl set-hostname ${node}`)];
}

function nameRows(
  input: PreflightInput,
  { node }: ReportedFacts,
  { name, addresses }: NameFacts,
): readonly PreflightRow[] {
  if (addresses === null) {
    const text = `looking up ${name} takes seconds: the name server does not answer`;
    return [row(node, "warning", text, "fix /etc/resolv.conf, or add the nodes to /etc/hosts")];
  }
  const { own, isUsed } = addressesOf(input, name);
  const isRight = addresses.some((address) => {
    const isItself = isSameNode(name, node) && LOOPBACK.test(address);
    return isItself || own.some((one) => isSameAddress(one, address));
  });
  const isUnknown = addresses.length === 0 || own.length === 0;
  if (isRight || (isUnknown && !isUsed)) return [];
  const [address] = own;
  const hostsFix = address === undefined ? "" : `add "${address} ${name}" to /etc/hosts, or `;
  const text =
    addresses.length === 0
      ? `the name ${name} does not resolve`
      : `the name ${name} resolves to ${listed(addresses)}, which ${name} does not have`;
  return [row(node, isUsed ? "error" : "warning", text, `${hostsFix}fix the DNS`)];
}

const LOOPBACK = /^(?:127\.|::1$)/;

interface Addresses {
  /** The node's own addresses, starting with the configured address. */
  readonly own: readonly string[];
  /** True if the cluster reaches the node by host name, so the name must resolve. */
  readonly isUsed: boolean;
}

function addressesOf({ needs, nodes }: PreflightInput, name: string): Addresses {
  const configured = needs.nodes.find((one) => isSameNode(one.name, name))?.address ?? null;
  const facts = nodes.find(({ node }) => isSameNode(node, name))?.facts ?? null;
  const found = (facts?.interfaces ?? [])
    .flatMap(({ addresses }) => addresses.map(({ address }) => address))
    .filter((address) => !LOOPBACK.test(address) && !address.startsWith("fe80"));
  const isNumeric = configured === null || isSameAddress(configured, configured);
  return {
    own: configured !== null && isNumeric ? [configured, ...found] : found,
    isUsed: !isNumeric,
  };
}

function row(
  node: string,
  level: PreflightRow["level"],
  text: string,
  remedy: string,
): PreflightRow {
  return { check: "names", node, level, text, remedy };
}
