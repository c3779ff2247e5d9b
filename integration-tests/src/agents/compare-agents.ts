/**
 * Compares one of our resource agents with Debian's agent of the same name. Each runs in its own
 * sandbox (see agent-sandbox.ts), with the same parameters and initial state. Exit codes and
 * effects must match, except for the differences that a case lists with a reason.
 *
 *     const compare = agentComparison({ type: "IPaddr2", boot: "ip link add …", observe: "ip …" });
 *     describe.runIf(canCompareAgents)("IPaddr2 behaves like Debian's agent", () => {
 *       test.concurrent.each(wantedCases([
 *         {
 *           name: "starts and stops",
 *           parameters: { ip: "192.0.2.7" },
 *           steps: ["monitor 7", "start 0", "$ ip link set eth0 down", "monitor 0", "stop 0"],
 *         },
 *       ]))("$name", compare);
 *     });
 *
 * `boot`, `observe`, `end` and steps that start with `$` are shell scripts. They run in the
 * sandbox's /run, which starts empty. `observe` prints the state that an action may change, one
 * fact per line, and omits values that vary between runs (times, process ids, loop device
 * numbers). The steps and the facts form a transcript, in which `+` and `-` mark added and removed
 * facts:
 *
 *     start 0
 *     + 192.0.2.7/24 dev eth0
 *
 * Each entry of `differences` replaces a part of Debian's transcript before the comparison, and
 * fails if that part is missing. Cases run concurrently: they share loop devices and the files
 * outside /run, and timings are meaningless.
 */
import { join } from "node:path";
import { operationEnvironment } from "@quorate/ocf";
import { expect } from "vitest";
import { installation } from "@quorate/fixtures/installation";
import { findResourceAgents } from "../testbed/resource-agents.ts";
import { type AgentSandbox, startAgentSandbox } from "./agent-sandbox.ts";

export interface ComparedAgent {
  /** Name of both agents. */
  readonly type: string;
  /** A script that sets up the initial state of every case. */
  readonly boot?: string;
  readonly observe: string;
  /**
   * A script that cleans up anything that outlives the sandbox. The script also runs after a failed
   * case.
   */
  readonly end?: string;
}

export interface AgentCase {
  readonly name: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly steps: readonly (string | AgentStep)[];
  /** The resource's meta attributes, such as `{ "clone-max": "2" }`. */
  readonly meta?: Readonly<Record<string, string>>;
  readonly differences?: readonly Difference[];
  /**
   * If set, only our agent runs, and the value says why Debian's agent does not. Only exit codes
   * and the steps' scripts are then checked.
   */
  readonly oursOnly?: string;
  /** The expected stderr of our agent. */
  readonly says?: RegExp;
  /**
   * If true, the case runs in the test suite `agents`. The other cases take minutes in total, so
   * they run only with `npm run compare -- agents`.
   */
  readonly always?: true;
}

export function wantedCases<Case extends AgentCase>(cases: readonly Case[]): readonly Case[] {
  return process.env["QUORATE_AGENT_CASES"] === "all"
    ? cases
    : cases.filter(({ always }) => always);
}

/**
 * A test step that runs an agent action. A step can also be written as a string: `ACTION CODE` for
 * an action and its expected exit code, or `$ SCRIPT` for a shell script.
 */
export interface AgentStep {
  readonly action: string;
  /** The expected exit code of our agent. */
  readonly code: number;
  /** The monitor interval. Default: 0, which is a probe. */
  readonly intervalMs?: number;
  /** Parameters that add to or override the parameters of the case. */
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
  readonly diagnostics: string;
}

const OURS = join(installation.root, "deploy", "ocf");
const ACTION_MS = 20_000;

const debianRoot = await findResourceAgents(installation.cacheDir);
/**
 * False if the tests run without root (see run-tests.ts) or Debian's agents are missing. The
 * comparison cases are then skipped.
 */
export const canCompareAgents: boolean =
  process.env["QUORATE_TEST_KIND"] === "namespaces" && debianRoot !== null;

export function agentComparison(agent: ComparedAgent): (each: AgentCase) => Promise<void> {
  return async (each) => {
    const ocfRoot = debianRoot ?? "";
    const record = (file: string): Promise<Recording> => perform(agent, each, { ocfRoot, file });
    const recordings = [record(join(OURS, "quorate", agent.type))];
    if (each.oursOnly === undefined) {
      recordings.push(record(join(ocfRoot, "resource.d/heartbeat", agent.type)));
    }
    // if one agent's run fails, let the other run remove its sandbox
    await Promise.allSettled(recordings);
    const [ours, debian = ours] = (await Promise.all(recordings)) as [Recording, Recording?];
    const diagnostics = `stderr of Debian's agent:\n${debian.diagnostics}\nstderr of our agent:\n${ours.diagnostics}\n`;
    const steps = ours.transcript.split("\n").filter((line) => !/^[+-] /.test(line));
    expect(steps, diagnostics).toEqual(each.steps.map((step) => headline(readStep(step))));
    let wanted = debian.transcript;
    for (const difference of each.differences ?? []) {
      expect(wanted, `${difference.because}\n${diagnostics}`).toContain(difference.debian);
      wanted = wanted.replace(difference.debian, () => difference.ours);
    }
    expect(ours.transcript, diagnostics).toBe(wanted);
    if (each.says !== undefined) expect(ours.diagnostics).toMatch(each.says);
  };
}

async function perform(agent: ComparedAgent, each: AgentCase, side: Side): Promise<Recording> {
  const machine = await startAgentSandbox();
  const lines: string[] = [];
  let diagnostics = "";
  try {
    let before = await factsAfter(agent.boot ?? "", machine, agent);
    for (const step of each.steps.map(readStep)) {
      let script = "";
      if (typeof step === "string") {
        script = step;
        lines.push(headline(step));
      } else {
        const { code, stderr } = await act(machine, { agent, each, side, step });
        diagnostics += `${step.action} ${JSON.stringify(step.parameters ?? {})}: ${stderr}\n`;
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
  return { transcript: lines.join("\n"), diagnostics };
}

/**
 * Runs `script` and then the agent's `observe` script. Both share one shell, because starting a
 * shell is the main cost.
 */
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
    {
      node: "node1",
      ocfRoot: side.ocfRoot,
      stateDirectory: "/run/resource-agents",
      ...(each.oursOnly === undefined ? {} : { sbinDirectory: "/run/stand-ins" }),
    },
  );
  const { PATH: _, ...rest } = environment;
  return machine.run([side.file, step.action], { ...rest, HA_BIN: join(OURS, "helpers") });
}

/** Parses a short-form step into a script (a string) or an `AgentStep`. */
function readStep(step: string | AgentStep): string | AgentStep {
  if (typeof step !== "string") return step;
  if (step.startsWith("$")) return step.slice(1).trim();
  const [action = "", code] = step.split(" ");
  return { action, code: Number(code) };
}

/** Formats a step as a line of the transcript. */
function headline(step: string | AgentStep): string {
  return typeof step === "string"
    ? `$ ${step.replaceAll(/\s+/g, " ")}`
    : `${step.action} ${step.code}`;
}
