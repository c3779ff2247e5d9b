/**
 * Brings a Heartbeat 2.0 or pacemaker-1.x to 4.0 document to the schema that Quorate stores.
 * Changes in meaning and choices made on the administrator's behalf are reported as warnings. The
 * CIB version is unchanged.
 */
import type { Issue } from "@quorate/core";
import { IssueList } from "../check/issue-list.ts";
import type { XmlElement } from "../types.ts";
import { attribute, withAttribute } from "../xml/element.ts";
import { PACEMAKER_3_SCHEMA, withPacemaker3Defaults } from "./convert-pacemaker-3.ts";
import { upgradeAcls } from "./upgrade-acls.ts";
import { isHeartbeat, upgradeHeartbeat } from "./upgrade-heartbeat.ts";
import { completeIds } from "./upgrade-ids.ts";
import { UpgradeNotes, mapChild } from "./upgrade-notes.ts";
import { upgradeOptionNames } from "./upgrade-options.ts";
import { placeFenceDevicesLast } from "./upgrade-fence-priority.ts";

/** The stored schema. Every loaded document uses it, unless it has `validate-with="none"`. */
export const SCHEMA_NAME = "pacemaker-3.9";

export interface Upgraded {
  readonly root: XmlElement;
  readonly issues: readonly Issue[];
}

/**
 * Upgrades a document to the newest schema. A document with `validate-with="none"` is returned
 * unchanged, and an unknown schema is reported as an error.
 */
export function upgradeCib(root: XmlElement): Upgraded {
  const schema = attribute(root, "validate-with");
  if (schema === "none") return { root, issues: [] };
  if (schema === PACEMAKER_3_SCHEMA)
    return withPacemaker3Defaults(withAttribute(root, "validate-with", SCHEMA_NAME));
  const notes = new UpgradeNotes();
  const heartbeat = isHeartbeat(root);
  const age = heartbeat ? 0 : schemaAge(schema);
  if (age === null) return { root, issues: unknownSchema(root, schema ?? "") };
  if (schema === null && !heartbeat)
    notes.add({ element: root, above: null }, `validate-with is not set; assuming ${SCHEMA_NAME}`);
  let result = heartbeat ? upgradeHeartbeat(root, notes) : root;
  if (age < 2) result = upgradeAcls(result, notes);
  if (age < 3) result = upgradeOptionNames(result, notes);
  if (heartbeat) result = placeFenceDevicesLast(root, result, notes);
  if (age < 3)
    result = mapChild(result, "configuration", (configuration) =>
      completeIds(configuration, heartbeat),
    );
  return { root: withAttribute(result, "validate-with", SCHEMA_NAME), issues: notes.issues() };
}

/** Returns the schema's major version, or null if the schema is unknown or too new. */
function schemaAge(schema: string | null): number | null {
  if (schema === null) return 3;
  const found = /^pacemaker-([0-3])\.(\d{1,2})$/.exec(schema);
  if (found === null) return schema === "pacemaker-next" ? 3 : null;
  const [major, minor] = [Number(found[1]), Number(found[2])];
  return minor <= (NEWEST_MINOR[major] ?? -1) ? major : null;
}

/**
 * The newest accepted minor version for each major schema version. pacemaker-3.10 is accepted
 * because it differs from 3.9 only in parts that Quorate does not read.
 */
const NEWEST_MINOR: Readonly<Record<number, number>> = { 0: 7, 1: 3, 2: 10, 3: 10 };

function unknownSchema(root: XmlElement, schema: string): Issue[] {
  const issues = new IssueList();
  issues.add(
    "error",
    { element: root, above: null },
    `unknown schema validate-with="${schema}"; expected a Heartbeat 2 or Pacemaker schema up to ${PACEMAKER_3_SCHEMA}`,
  );
  return issues.list();
}
