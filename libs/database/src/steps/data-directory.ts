/**
 * Makes and sets aside data directories. A new one is built as `DATA.new`, after a marker beside it
 * has named the run. It gets a stamp when it is complete, and only then its name. The only
 * directory that is ever deleted is an unfinished one with this run's marker.
 */
import type { NodeName } from "@quorate/core";
import { host } from "../host.ts";
import type { Server } from "../layout.ts";
import { branchOf, historyFileName } from "../lineage.ts";
import type { RecordedSource } from "../record.ts";
import type { Task } from "../task.ts";
import { fail } from "./step.ts";

const STAMP = "quorate.run";
const PRIVATE = 0o700;

/** One run on one node. A copy inherits its source's stamp, so the stamp has to name both. */
export interface Maker {
  readonly job: { readonly id: string; readonly server: Server };
  readonly node: NodeName;
}

export function* hasOwnData(maker: Maker): Task<boolean> {
  return yield* isStamped(maker, maker.job.server.dataDirectory);
}

export function* stamp(maker: Maker, directory: string): Task {
  yield* host.write(`${directory}/${STAMP}`, stampOf(maker));
}

/** `fill` gets an empty directory. Returns its result, or null if nothing was left to fill. */
export function* makeData<Result>(
  maker: Maker,
  fill: (directory: string) => Task<Result>,
): Task<Result | null> {
  const { dataDirectory } = maker.job.server;
  const fresh = `${dataDirectory}.new`;
  let result: Result | null = null;
  if (!(yield* hasOwnData(maker))) {
    if (((yield* host.list(dataDirectory)) ?? []).length > 0)
      fail(`${dataDirectory} exists, and this run has not made it. Move it away`);
    if (!(yield* isStamped(maker, fresh))) {
      yield* discardUnfinished(maker);
      if ((yield* host.list(fresh)) !== null)
        fail(`${fresh} exists, and this run has not made it. Move it away`);
      yield* host.makeDirectory(dataDirectory.slice(0, dataDirectory.lastIndexOf("/")), 0o755);
      yield* host.write(markerOf(maker), stampOf(maker));
      yield* host.makeDirectory(fresh, PRIVATE);
      result = yield* fill(fresh);
      yield* stamp(maker, fresh);
    }
    yield* host.rename(fresh, dataDirectory);
  }
  yield* host.removeFile(markerOf(maker));
  return result;
}

export function* discardUnfinished(maker: Maker): Task {
  if ((yield* host.read(markerOf(maker))) !== stampOf(maker)) return;
  yield* host.removeTree(`${maker.job.server.dataDirectory}.new`);
  yield* host.removeFile(markerOf(maker));
}

/** Renames the data of a stopped server, and returns the new path. */
export function* setAside({ job }: Maker, label: "lost" | "empty"): Task<string> {
  const { dataDirectory } = job.server;
  if (yield* host.isRunning()) fail(`a server is running in ${dataDirectory}. Stop it`);
  const time = new Date(yield* host.nowMs()).toISOString().replaceAll(/[-:]|\.\d+/g, "");
  const kept = `${dataDirectory}.${label}-${time}-${job.id.slice(0, 3)}`;
  yield* host.rename(dataDirectory, kept);
  return kept;
}

/** Describes the data of a primary that has been shut down in order. */
export function* readStopped({
  dataDirectory,
}: Server): Task<Pick<RecordedSource, "system" | "branch" | "end">> {
  const control = yield* host.readControl(dataDirectory);
  if (control?.isShutDown !== true || control.checkpoint === null || (yield* host.isRunning()))
    fail(`the server in ${dataDirectory} has not been shut down in order`);
  // The WAL of a standby goes on after its last checkpoint
  for (const signal of ["standby.signal", "recovery.signal"])
    if ((yield* host.read(`${dataDirectory}/${signal}`)) !== null)
      fail(`the server in ${dataDirectory} is not a primary: it has a ${signal}`);
  const { system, checkpointTimeline: timeline, checkpoint } = control;
  const file = `${dataDirectory}/pg_wal/${historyFileName(timeline)}`;
  const history = timeline === 1 ? "" : yield* host.read(file);
  if (history === null) fail(`${file} is missing. Restore it from the archive`);
  return { system, branch: branchOf(timeline, history), end: checkpoint };
}

function* isStamped(maker: Maker, directory: string): Task<boolean> {
  return (yield* host.read(`${directory}/${STAMP}`)) === stampOf(maker);
}

function stampOf({ job, node }: Maker): string {
  return `${job.id} ${node}\n`;
}

function markerOf({ job }: Maker): string {
  return `${job.server.dataDirectory}.new.${STAMP}`;
}
