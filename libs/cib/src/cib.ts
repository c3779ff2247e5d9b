/**
 * Whole-document functions: parse, load, add the standard sections, serialize and compare versions.
 */
import type { Issue, Result } from "@quorate/core";
import { err, ok } from "@quorate/core";
import { checkCib } from "./check/check-cib.ts";
import { withCanonicalCase } from "./schema/letter-case.ts";
import type { Cib, CibError, CibVersion, LoadedCib, XmlElement } from "./types.ts";
import { SCHEMA_NAME, upgradeCib } from "./upgrade/upgrade.ts";
import { leadingInteger } from "./values.ts";
import { attribute, child, makeElement, withAttributes, withSection } from "./xml/element.ts";
import { parseXml } from "./xml/parse-xml.ts";
import { serializeXml } from "./xml/serialize-xml.ts";

/** Children that every `configuration` has, in schema order. */
const CONFIGURATION_SECTIONS = ["crm_config", "nodes", "resources", "constraints"] as const;

/**
 * Parses a document, upgrades it to the newest schema and validates it. The result includes upgrade
 * notes and schema warnings. An error lists every problem with its source position.
 */
export function parseCib(text: string): Result<LoadedCib, CibError> {
  const parsed = parseXml(text);
  if (!parsed.ok) return err({ code: "QUORATE_CIB_INVALID", issues: parsed.error });
  return loadCib(withCanonicalCase(parsed.value));
}

/** Like `parseCib`, for an already parsed tree. */
export function loadCib(root: XmlElement): Result<LoadedCib, CibError> {
  const wrong = rootIssues(root);
  if (wrong.length > 0) return err({ code: "QUORATE_CIB_INVALID", issues: wrong });
  const upgraded = upgradeCib(root);
  const complete = withStandardSections(upgraded.root);
  const issues = [...upgraded.issues, ...checkCib(complete)];
  if (issues.some((issue) => issue.severity === "error"))
    return err({ code: "QUORATE_CIB_INVALID", issues });
  return ok({ cib: makeCib(complete), issues });
}

/** Wraps a tree that is known to be valid, adding any missing standard sections. */
export function makeCib(root: XmlElement): Cib {
  return { root: withStandardSections(root), version: readVersion(root) };
}

/** The `crm_feature_set` of Pacemaker 2.1.5, whose conventions the status section follows. */
export const FEATURE_SET = "3.16.1";

/** Returns a valid empty document with version 0.0.0. */
export function emptyCib(): Cib {
  const version = { admin_epoch: "0", epoch: "0", num_updates: "0" };
  return makeCib(
    makeElement("cib", { "validate-with": SCHEMA_NAME, crm_feature_set: FEATURE_SET, ...version }),
  );
}

/** Serializes the document with one element per line. */
export function serializeCib(cib: Cib): string {
  return serializeXml(cib.root, { indent: true });
}

/**
 * Reads the CIB version from the root's attributes. A missing or unparsable attribute counts as 0.
 */
export function readVersion(root: XmlElement): CibVersion {
  const part = (name: string): number =>
    Math.max(0, leadingInteger(attribute(root, name) ?? "") ?? 0);
  return { adminEpoch: part("admin_epoch"), epoch: part("epoch"), numUpdates: part("num_updates") };
}

/** Returns a `Cib` with this version, which is also written to the root's attributes. */
export function withVersion(root: XmlElement, version: CibVersion): Cib {
  const attributes = {
    admin_epoch: `${version.adminEpoch}`,
    epoch: `${version.epoch}`,
    num_updates: `${version.numUpdates}`,
  };
  return { root: withAttributes(root, attributes), version };
}

/** Negative when `a` is older than `b`, 0 when equal, positive when newer. */
export function compareVersions(a: CibVersion, b: CibVersion): number {
  return a.adminEpoch - b.adminEpoch || a.epoch - b.epoch || a.numUpdates - b.numUpdates;
}

/** Formats the version as `admin_epoch.epoch.num_updates`. */
export function formatVersion(version: CibVersion): string {
  return `${version.adminEpoch}.${version.epoch}.${version.numUpdates}`;
}

function rootIssues(root: XmlElement): Issue[] {
  if (root.name === "cib") return [];
  return [
    {
      severity: "error",
      path: `/${root.name}`,
      place: root.place,
      message: `the document element is <${root.name}>; expected <cib>`,
    },
  ];
}

/**
 * Adds any missing mandatory sections: `configuration` with its standard children, and `status`.
 */
export function withStandardSections(root: XmlElement): XmlElement {
  let configuration = child(root, "configuration") ?? makeElement("configuration");
  for (const name of CONFIGURATION_SECTIONS) {
    if (child(configuration, name) === null)
      configuration = withStandardSection(configuration, name);
  }
  const configured =
    child(root, "configuration") === configuration ? root : withConfiguration(root, configuration);
  return child(root, "status") === null
    ? withSection(configured, makeElement("status"))
    : configured;
}

/** Inserts an empty section at its position in schema order. */
function withStandardSection(
  configuration: XmlElement,
  name: (typeof CONFIGURATION_SECTIONS)[number],
): XmlElement {
  const before = CONFIGURATION_SECTIONS.slice(0, CONFIGURATION_SECTIONS.indexOf(name));
  const at =
    configuration.children.findLastIndex((section) =>
      (before as readonly string[]).includes(section.name),
    ) + 1;
  return { ...configuration, children: configuration.children.toSpliced(at, 0, makeElement(name)) };
}

function withConfiguration(root: XmlElement, configuration: XmlElement): XmlElement {
  const rest = root.children.filter((section) => section.name !== "configuration");
  return { ...root, children: [configuration, ...rest] };
}

/** Formats the version of the configuration, which status changes do not affect: `0.42`. */
export function epochText({ adminEpoch, epoch }: CibVersion): string {
  return `${adminEpoch}.${epoch}`;
}

/** Returns the `configuration` section, or an empty one. */
export function configurationOf(root: XmlElement): XmlElement {
  return child(root, "configuration") ?? makeElement("configuration");
}

/** Returns the document's `execution-date` in milliseconds, or null if it has none. */
export function documentTimeMs({ root }: Cib): number | null {
  const seconds = Number(attribute(root, "execution-date") ?? Number.NaN);
  return Number.isFinite(seconds) && seconds > 0 ? seconds * 1000 : null;
}
