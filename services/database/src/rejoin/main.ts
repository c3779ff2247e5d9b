/**
 * `quorate-database rejoin`, which deploy/ocf/helpers/postgresql-rejoin runs with the agent's lock.
 * Read next: libs/database/src/rejoin/rejoin.ts.
 */
import { hostname } from "node:os";
import { parseArgs } from "node:util";
import { QuorateError, reasonOf } from "@quorate/core";
import { type RejoinJob, type RejoinOutcome, rejoin, runTask } from "@quorate/database";
import { findAccount, rootAccount } from "../account.ts";
import { agentShell } from "./agent-shell.ts";
import { copyPorts } from "./copy-ports.ts";
import { factPorts } from "./fact-ports.ts";
import type { Machine } from "./machine.ts";
import { progressDisplay } from "./progress.ts";
import { rewindPorts } from "./rewind-ports.ts";

const OPTIONS = {
  calls: { type: "string", default: "" },
  data: { type: "string", default: "" },
  owner: { type: "string", default: "" },
  wait: { type: "string", default: "0" },
  force: { type: "boolean", default: false },
} as const;

/** Returns the exit code. After a replacement, the last line of the output names the kept data. */
export async function rejoinMain(args: readonly string[]): Promise<number> {
  const { calls, data, owner, wait, force } = parseArgs({ args, options: OPTIONS }).values;
  const env = process.env as Readonly<Record<string, string>>;
  const isInCluster = Boolean(env["OCF_RESOURCE_INSTANCE"]);
  const unforced = isInCluster ? "automatic" : "manual";
  const job: RejoinJob = {
    node: env["OCF_RESKEY_CRM_meta_on_node"] || hostname(),
    data,
    mode: force ? "forced" : unforced,
    mayRewind: /^(true|on|yes|y|1)$/i.test(env["OCF_RESKEY_rewind"] ?? ""),
    primaryWaitMs: Number(wait) * 1000,
  };
  try {
    const { signal } = new AbortController();
    const account = await findAccount(owner, signal);
    if (account === null) throw new QuorateError("QUORATE_NOT_FOUND", `there is no user ${owner}`);
    const root = rootAccount(signal);
    const shell = agentShell({ root, calls, env });
    const withProgress = progressDisplay(isInCluster ? shell : null);
    const machine: Machine = { data, root, owner: account, shell, withProgress };
    const ports = { ...factPorts(machine), ...copyPorts(machine), ...rewindPorts(machine) };
    process.stdout.write(`${describe(data, await runTask(rejoin(job), ports))}\n`);
    return 0;
  } catch (error) {
    process.stderr.write(`Keeping ${data}: ${reasonOf(error)}\n`);
    return 1;
  }
}

function describe(data: string, outcome: RejoinOutcome): string {
  if (outcome.kind === "unchanged") return `Keeping ${data}: ${outcome.reason}`;
  const contents = outcome.kind === "copied" ? "data" : "WAL";
  return `The previous ${contents} is in ${outcome.kept}. Delete it when you no longer need it`;
}
