/** Combines the faults of the copies with what PostgreSQL's agent publishes in node attributes. */
import type { Cib } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { transientAttribute } from "@quorate/replica";
import { type Finding, conditionKey } from "../condition.ts";
import { finding } from "../finding.ts";
import { type FaultyCopy, faultFindings, spaceAdvice } from "./copy-faults.ts";
import { databaseCopies, findCopy } from "./running-copies.ts";

/** Also covers the copies that are stopped, as one is whose disk is full. */
export function databaseFindings(
  cib: Cib,
  members: readonly NodeName[],
  faulty: readonly FaultyCopy[],
): readonly Finding[] {
  const published = databaseCopies(cib, members).flatMap((copy) => [
    ...agentFindings(cib, findCopy(faulty, copy) ?? copy),
  ]);
  const keys = new Set(published.map(conditionKey));
  return [...published, ...faultFindings(faulty).filter((one) => !keys.has(conditionKey(one)))];
}

function* agentFindings(cib: Cib, copy: FaultyCopy): Iterable<Finding> {
  const { resource, primitive: id, node } = copy;
  const about = { resource, id, node };
  if (transientAttribute(cib, node, `${id}-no-room`))
    yield finding("database-space/full", { ...about, advice: spaceAdvice(copy) });
  const archive = transientAttribute(cib, node, `${id}-archive`) ?? "";
  if (archive.startsWith("pending:")) yield finding("wal-archive/pending", about);
  if (archive.startsWith("gap:"))
    yield finding("wal-archive/gap", { ...about, segment: archive.slice(4, 64) });
}
