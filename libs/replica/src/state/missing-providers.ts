/**
 * A probe that has failed for want of a provider is logged as "not running". That answer stands
 * only while a provider is down on the node. Source: docs/internals/interlock.md.
 */
import {
  type Cib,
  type XmlElement,
  child,
  configurationOf,
  isSingle,
  providersOf,
  topIdOf,
} from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { WITHOUT_PROVIDER } from "@quorate/executor";
import { OCF_EXIT, meansActive } from "@quorate/ocf";
import type { Place } from "./ledger-notes.ts";
import { needsRecheck } from "./rechecks.ts";
import type { Replica } from "./replica.ts";
import { isActive, lastCallOf } from "./resource-activity.ts";
import { configuredId } from "./resource-index.ts";
import { historyOf, nodeState, resourceHistory } from "./status-section.ts";
import { isUnverified } from "./unverified-history.ts";

type Source = Pick<Replica, "cib" | "notes">;

export function providersAt(cib: Cib, { resource, node }: Place): readonly Place[] {
  const ids = providersOf(configurationOf(cib.root), configuredId(resource));
  return ids.map((id) => ({ resource: id, node }));
}

export function isKnownStopped(source: Source, place: Place): boolean {
  const history = currentHistory(source, place);
  return history !== null && !isActive(history) && !lackedProvider(history);
}

/** True if the last call was such a probe, and the providers no longer explain it. */
export function isProbeOutdated(source: Source, place: Place): boolean {
  const history = resourceHistory(source.cib, place.node, place.resource);
  if (history === null || !lackedProvider(history)) return false;
  const providers = providersAt(source.cib, place);
  if (providers.some((provider) => wasFoundActive(source, provider))) return true;
  const isDown = (provider: Place): boolean =>
    isKnownStopped(source, provider) || hasFailedToStart(source, provider);
  // The removal of an order does not start the provider
  return providers.length > 0 && !providers.some(isDown);
}

/** True if a probe has found this uncloned provider running. Its users may then run there too. */
export function wasFoundActive({ cib }: Pick<Source, "cib">, { resource, node }: Place): boolean {
  const history = resourceHistory(cib, node, resource);
  const { operation, "rc-code": rc } = (history && lastCallOf(history))?.attributes ?? {};
  if (operation !== "monitor" || !meansActive(Number(rc))) return false;
  const configuration = configurationOf(cib.root);
  return isSingle(configuration, topIdOf(configuration, resource));
}

/** Returns the places for which `isProbeOutdated` is true, on one node or on all. */
export function outdatedProbes(source: Source, only?: NodeName): readonly Place[] {
  const { cib } = source;
  const states = only === undefined ? child(cib.root, "status")?.children : [nodeState(cib, only)];
  return (states ?? []).flatMap((state) => {
    if (state === null) return [];
    const node = state.attributes["uname"] ?? "";
    return historyOf(state)
      .filter(lackedProvider)
      .map(({ attributes }) => ({ resource: attributes["id"]!, node }))
      .filter((place) => isProbeOutdated(source, place));
  });
}

function lackedProvider(history: XmlElement): boolean {
  return history.children.some((entry) => isSuchProbe(entry) && entry === lastCallOf(history));
}

function isSuchProbe({ attributes }: XmlElement): boolean {
  const isAbsent = attributes["rc-code"] === String(OCF_EXIT.notRunning);
  return isAbsent && attributes["exit-reason"]?.startsWith(WITHOUT_PROVIDER) === true;
}

/** Another probe would fail in the same way. */
function hasFailedToStart(source: Source, place: Place): boolean {
  const history = currentHistory(source, place);
  const { operation, "rc-code": rc } = (history && lastCallOf(history))?.attributes ?? {};
  return operation === "start" && Number(rc) !== OCF_EXIT.ok;
}

/** Returns null while a probe is due. */
function currentHistory({ cib, notes }: Source, { resource, node }: Place): XmlElement | null {
  const history = resourceHistory(cib, node, resource);
  if (history === null || history.children.length === 0) return null;
  return isUnverified(history) || needsRecheck(notes.rechecks, node, history) ? null : history;
}
