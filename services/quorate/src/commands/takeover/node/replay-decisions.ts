/** Compares Quorate's decisions with Pacemaker's, on the scheduler inputs saved on this node. */
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { reasonOf } from "@quorate/core";
import { readPacemakerCib } from "@quorate/setup";
import { schedule } from "@quorate/scheduler";
import { documentTimeMs } from "@quorate/cib";
import { inMachineTimeZone } from "@quorate/machine/agents";
import { actionsOfDecision, extraActions } from "../planned-actions.ts";
import { pacemakerPlan, pacemakerTool } from "./pacemaker-tools.ts";

export interface Replayed {
  readonly file: string;
  /** Why the decisions could not be compared, or null. */
  readonly failure: string | null;
  readonly onlyPacemaker: readonly string[];
  readonly onlyQuorate: readonly string[];
}

const DIRECTORY = "/var/lib/pacemaker/pengine";
const INPUT = /^pe-(?:input|warn|error)-\d+(?:\.bz2)?$/;
/** No further file is begun after this time. */
const REPLAY_MS = 240_000;

/** Replays the newest `count` files. `major` is the major version of Pacemaker. */
export async function replayDecisions(request: {
  readonly count: number;
  readonly major: number;
}): Promise<readonly Replayed[]> {
  const endMs = performance.now() + REPLAY_MS;
  const results: Replayed[] = [];
  for (const file of (await newestFirst()).slice(0, request.count)) {
    const failed = (failure: string): Replayed => {
      return { file, failure, onlyPacemaker: [], onlyQuorate: [] };
    };
    const isLate = performance.now() > endMs;
    results.push(
      isLate
        ? failed("there was no time left")
        : await replay(file, request.major).catch((error: unknown) => failed(reasonOf(error))),
    );
  }
  return results;
}

async function replay(file: string, major: number): Promise<Replayed> {
  // cibadmin decompresses the file
  const xml = await pacemakerTool("cibadmin", ["--query"], { env: { CIB_file: file } });
  const cib = readPacemakerCib(xml, major);
  if (!cib.ok) throw new Error("Quorate does not accept this CIB");
  const theirs = await pacemakerPlan(xml);
  const ours = actionsOfDecision(
    schedule(inMachineTimeZone(cib.value), documentTimeMs(cib.value) ?? Date.now(), "acted"),
  );
  const [onlyPacemaker, onlyQuorate] = [extraActions(theirs, ours), extraActions(ours, theirs)];
  return { file, failure: null, onlyPacemaker, onlyQuorate };
}

async function newestFirst(): Promise<readonly string[]> {
  const names = await readdir(DIRECTORY).catch(() => []);
  const files: { readonly file: string; readonly mtimeMs: number }[] = [];
  for (const name of names.filter((one) => INPUT.test(one))) {
    const file = join(DIRECTORY, name);
    const state = await stat(file).catch(() => null); // Pacemaker rotates these files
    if (state !== null) files.push({ file, mtimeMs: state.mtimeMs });
  }
  return files.toSorted((a, b) => b.mtimeMs - a.mtimeMs).map(({ file }) => file);
}
