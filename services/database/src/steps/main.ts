/** Performs one step of a database run, which the file in QUORATE_DATABASE_TASK describes. */
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { connectClient } from "@quorate/client";
import { reasonOf } from "@quorate/core";
import { type Host, type Job, isInterruptible, runStep, runTask } from "@quorate/database";
import { sleep } from "@quorate/runtime/timer";
import { accountsFor, ownedFiles } from "../owned-files.ts";
import { clusterCalls, replicationPassword } from "./cluster-calls.ts";
import { serverTools } from "./server-tools.ts";

interface Order {
  readonly action: string;
  readonly node: string;
  readonly job: string;
  readonly facts: Readonly<Record<string, string>>;
  readonly socket: string;
  readonly progressFile: string;
  readonly resultFile: string;
}

export async function stepMain(): Promise<number> {
  const file = process.env["QUORATE_DATABASE_TASK"];
  if (file === undefined) throw new Error("QUORATE_DATABASE_TASK is not set");
  const order = JSON.parse(readFileSync(file, "utf8")) as Order;
  const { action, node, facts } = order;
  const job = JSON.parse(order.job) as Job;
  const stop = new AbortController();
  const { signal } = stop;
  const client = connectClient({ address: order.socket });
  process.on("SIGTERM", () => {
    if (!isInterruptible(action)) return;
    stop.abort(new Error("the step was ended"));
    client.close();
  });
  const progress = (text: string): void => replace(order.progressFile, `${text}\n`);
  try {
    const accounts = await accountsFor(job.server.owner, signal);
    const cluster = { client, job, node };
    const password = (): Promise<string> => replicationPassword(cluster);
    const result = await runTask<Host, object>(runStep(action, { job, node, facts }), {
      ...ownedFiles(accounts),
      ...serverTools({ accounts, job, node, progress, replicationPassword: password }),
      ...clusterCalls(cluster),
      nowMs: () => Date.now(),
      sleep: (ms) => sleep(ms, { signal }),
      progress,
    });
    replace(order.resultFile, JSON.stringify({ text: "", facts: {}, ...result }));
    return 0;
  } catch (error) {
    replace(order.resultFile, JSON.stringify({ text: reasonOf(error), facts: {} }));
    return 1;
  } finally {
    client.close();
  }
}

function replace(path: string, text: string): void {
  writeFileSync(`${path}.tmp`, text, { mode: 0o600 });
  renameSync(`${path}.tmp`, path);
}
