/**
 * Compares an agent of ours with Debian's of the same name: each gets the same parameters and finds
 * the same state, on a machine of its own (see agent-sandbox.ts). Exit codes and effects must be
 * those of Debian's, but for the differences that a case names with their reason.
 *
 *     const compare = agentComparison({ type: "IPaddr2", boot: "ip link add …", observe: "ip …" });
 *     describe.runIf(canCompareAgents)("IPaddr2 does what Debian's does", () => {
 *       test.concurrent.each(wantedCases([
 *         {
 *           name: "starts and stops",
 *           parameters: { ip: "192.0.2.7" },
 *           steps: ["monitor 7", "start 0", "$ ip link set eth0 down", "monitor 0", "stop 0"],
 *         },
 *       ]))("$name", compare);
 *     });
 *
 * `boot`, `observe`, `end` and what follows a `$` are shell scripts, run in /run of the machine,
 * which is empty at first. `observe` prints the state that an action may change, one fact a line,
 * without what differs by chance (times, process ids, numbers of loop devices). From it and the
 * steps comes a transcript, where `+` and `-` stand before facts that are new or gone:
 *
 *     start 0
 *     + 192.0.2.7/24 dev eth0
 *
 * An entry of `differences` replaces a part of Debian's transcript before the two are compared; it
 * is an error when that part is not there. The cases run side by side: they share loop devices
 * and the files outside /run, and a time measured here says nothing.
 */
import { join } from "node:path";
import { operationEnvironment } from "@quorate/ocf";
import { expect } from "vitest";
import { installation } from "../testbed/installation.ts";
import { findResourceAgents } from "../testbed/resource-agents.ts";
import { type AgentSandbox, startAgentSandbox } from "./agent-sandbox.ts";

export interface ComparedAgent {
  /** Name of both agents. */
  readonly type: string;
  /** Makes the state that every case begins with. */
  readonly boot?: string;
  readonly observe: string;
  /** Undoes what does not end with the machine. It runs also when a step failed. */
  readonly end?: string;
}

export interface AgentCase {
  readonly name: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly steps: readonly (string | AgentStep)[];
  /** What the manager says of the resource, such as `{ "clone-max": "2" }`. */
  readonly meta?: Readonly<Record<string, string>>;
  readonly differences?: readonly Difference[];
  /** Why Debian's agent is left out. Exit codes and scripts alone judge ours then. */
  readonly alone?: string;
  /** What ours writes to stderr. */
  readonly says?: RegExp;
  /** Part of the suite `agents`. The others take minutes, and need `npm run compare:agents`. */
  readonly always?: true;
}

export function wantedCases<Case extends AgentCase>(cases: readonly Case[]): readonly Case[] {
  return process.env["QUORATE_AGENT_CASES"] === "all"
    ? cases
    : cases.filter(({ always }) => always);
}

/** In short: `ACTION CODE`, or `$ SCRIPT` for something that happens between actions. */
export interface AgentStep {
  readonly action: string;
  /** Exit code of ours. */
  readonly code: number;
  /** Monitors: 0 is a probe. Default 0. */
  readonly intervalMs?: number;
  /** Beside or in place of those of the case. */
  readonly parameters?: Readonly<Record<string, string>>;
}

export interface Difference {
  readonly because: string;
  readonly debian: string;
  readonly ours: string;
}

interface Side {
  readonly file: string;
  readonly ocfRoot: string;
}

interface Recording {
  readonly transcript: string;
  /** Everything that the agent wrote to stderr. */
  readonly said: string;
}

const OURS = join(installation.root, "deploy", "ocf");
const ACTION_MS = 20_000;

const debianRoot = await findResourceAgents(installation.cacheDir);
/** Else the cases are skipped: without root (see run-tests.ts), or without Debian's agents. */
export const canCompareAgents: boolean =
  process.env["QUORATE_TEST_KIND"] === "namespaces" && debianRoot !== null;

export function agentComparison(agent: ComparedAgent): (each: AgentCase) => Promise<void> {
  return async (each) => {
    const ocfRoot = debianRoot ?? "";
    const record = (file: string): Promise<Recording> => perform(agent, each, { ocfRoot, file });
    const recordings = [record(join(OURS, "quorate", agent.type))];
    if (each.alone === undefined) {
      recordings.push(record(join(ocfRoot, "resource.d/heartbeat", agent.type)));
    }
    await Promise.allSettled(recordings); // when one fails, the other's machine must go as well
    const [ours, debian = ours] = (await Promise.all(recordings)) as [Recording, Recording?];
    const said = `Debian's said:\n${debian.said}\nours said:\n${ours.said}\n`;
    const steps = ours.transcript.split("\n").filter((line) => !/^[+-] /.test(line));
    expect(steps, said).toEqual(each.steps.map((step) => headline(readStep(step))));
    let wanted = debian.transcript;
    for (const difference of each.differences ?? []) {
      expect(wanted, `${difference.because}\n${said}`).toContain(difference.debian);
      wanted = wanted.replace(difference.debian, () => difference.ours);
    }
    expect(ours.transcript, said).toBe(wanted);
    if (each.says !== undefined) expect(ours.said).toMatch(each.says);
  };
}

async function perform(agent: ComparedAgent, each: AgentCase, side: Side): Promise<Recording> {
  const machine = await startAgentSandbox();
  const lines: string[] = [];
  let said = "";
  try {
    let before = await factsAfter(agent.boot ?? "", machine, agent);
    for (const step of each.steps.map(readStep)) {
      let script = "";
      if (typeof step === "string") {
        script = step;
        lines.push(headline(step));
      } else {
        const { code, stderr } = await act(machine, { agent, each, side, step });
        said += `${step.action} ${JSON.stringify(step.parameters ?? {})}: ${stderr}\n`;
        lines.push(headline({ ...step, code: code ?? -1 }));
      }
      const after = await factsAfter(script, machine, agent);
      lines.push(...after.filter((fact) => !before.includes(fact)).map((fact) => `+ ${fact}`));
      lines.push(...before.filter((fact) => !after.includes(fact)).map((fact) => `- ${fact}`));
      before = after;
    }
  } finally {
    const end = agent.end === undefined ? Promise.resolve("") : machine.shell(agent.end);
    await end.finally(() => machine.remove());
  }
  return { transcript: lines.join("\n"), said };
}

/** One shell does both, because starting one costs more than what it does. */
async function factsAfter(
  script: string,
  machine: AgentSandbox,
  agent: ComparedAgent,
): Promise<string[]> {
  const output = await machine.shell(`(:\n${script}\n) >&2\n${agent.observe}`);
  return output
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "")
    .sort();
}

function act(
  machine: AgentSandbox,
  {
    agent,
    each,
    side,
    step,
  }: { agent: ComparedAgent; each: AgentCase; side: Side; step: AgentStep },
): ReturnType<AgentSandbox["run"]> {
  const environment = operationEnvironment(
    {
      resource: "r",
      agent: { provider: "heartbeat", type: agent.type },
      task: step.action,
      intervalMs: step.intervalMs ?? 0,
      timeoutMs: ACTION_MS,
      parameters: { ...each.parameters, ...step.parameters },
      meta: each.meta ?? {},
    },
    { node: "node1", ocfRoot: side.ocfRoot, stateDirectory: "/run/resource-agents" },
  );
  const { PATH: _, ...rest } = environment;
  return machine.run([side.file, step.action], { ...rest, HA_BIN: join(OURS, "helpers") });
}

/** A script as it is, an action in its long form. */
function readStep(step: string | AgentStep): string | AgentStep {
  if (typeof step !== "string") return step;
  if (step.startsWith("$")) return step.slice(1).trim();
  const [action = "", code] = step.split(" ");
  return { action, code: Number(code) };
}

/** One line of the transcript. */
function headline(step: string | AgentStep): string {
  return typeof step === "string"
    ? `$ ${step.replaceAll(/\s+/g, " ")}`
    : `${step.action} ${step.code}`;
}
