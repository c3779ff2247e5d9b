/** ActionService.Perform: the one call through which the command changes the configuration. */
import { QuorateError } from "@quorate/core";
import {
  ChangeRefused,
  type Performed,
  detailsOf,
  performChange,
  readIntents,
} from "@quorate/operations";
import { type ChangeEffect, editableInput } from "@quorate/policy-engine";
import {
  type PerformRequestProto,
  type PerformResponseProto,
  cibVersionToProto,
} from "@quorate/wire";
import type { Analyst } from "../analysis/analyst.ts";
import { type HostParts, type NodeHost, nodeHost } from "./node-host.ts";

export interface PerformParts extends HostParts {
  readonly analyst: Pick<Analyst, "run">;
}

const LEVELS = ["mistakes", "rejected", "nothing", "unchecked"] as const;

export async function perform(
  parts: PerformParts,
  request: PerformRequestProto,
  call: object,
): Promise<PerformResponseProto> {
  const { dryRun, by } = request;
  const refuses = LEVELS.find((level) => level === (request.refuses ?? "mistakes"));
  if (refuses === undefined)
    throw new QuorateError("QUORATE_USAGE", `refuses: expected one of ${LEVELS.join(", ")}`);
  const intents = readIntents(request.intents);
  const host = nodeHost(parts, call, by);
  // A dry run needs no quorum
  const local = { read: () => host.readable(editableInput(parts.engine.replica)) };
  let done: Performed;
  try {
    const refusesDoubleMounts = request.refusesDoubleMounts === true;
    const refusesOutages = request.refusesOutages === true;
    const change = { intents, refuses, refusesDoubleMounts, refusesOutages, dryRun };
    done = await performChange(change, dryRun ? { ...host, ...local } : host);
  } catch (error) {
    throw error instanceof ChangeRefused ? error.toRemote() : error;
  }
  const { version, summary, issues } = done;
  const effect = dryRun ? await predict(parts, host, done) : null;
  return {
    version: version && cibVersionToProto(version),
    summary: [...summary],
    warnings: issues.map(({ message }) => message),
    json: JSON.stringify({ ...detailsOf(done), effect }),
  };
}

/** Predicts from the CIB as the caller may read it, so that the answer reveals nothing else. */
async function predict(
  { analyst }: PerformParts,
  host: NodeHost,
  { before, changes, transient, stops = [], sparesUsers = false }: Performed,
): Promise<ChangeEffect | null> {
  if (changes.length + transient.length === 0) return null;
  await host.check({ changes, transient });
  return analyst.run("effect", before, { changes, transient, stops, sparesUsers });
}
