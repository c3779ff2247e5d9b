/** Checks that the background tasks have finished before the cluster counts as converged. */
import { findById } from "@quorate/cib";
import { NETWORK_DOCUMENT, ownProblems } from "@quorate/policy-engine";
import { type Replica, isOpenRun } from "@quorate/replica";
import { INVALID_PAIR } from "../faults/operator.ts";
import type { World } from "../world.ts";
import { unsettledFile } from "./shared-files.ts";

/** Returns the first unfinished task, or "" if there is none. */
export function unfinishedTasks(world: World, replica: Replica): string {
  if (!world.backgroundTasks) return "";
  if (findById(replica.cib.root, INVALID_PAIR) !== null) return "the CIB holds an invalid value";
  if (isOpenRun(replica.run)) return "a rolling run has not ended";
  const network = replica.documents.get(NETWORK_DOCUMENT)?.text;
  const stale = world.names.find((name) => world.nodes.get(name)!.disk.networkFile !== network);
  if (stale !== undefined) return `the network file of ${stale} differs from the cluster's`;
  const file = unsettledFile(world, replica);
  if (file !== "") return file;
  // Only the injected problem has a known end. One that has come and gone is held for minutes
  const problem = ownProblems(replica).find(({ kind }) => kind === "unit-restart");
  return problem === undefined ? "" : `a problem that is over is still reported: ${problem.text}`;
}
