/** Runs the recorded lines through `quorate pcs`, and compares the results with those of pcs. */
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { planPcsStep, readPcsLine } from "@quorate/dialects";
import { MissingFact, machineFacts } from "../../services/quorate/src/compat/pcs/machine-facts.ts";
import { pcsWorld } from "../../services/quorate/src/compat/pcs/world.ts";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../../services/quorate/src/run-cli.ts";
import { installAgents } from "./agents.ts";
import {
  type Case,
  type Line,
  type Outcome,
  argumentsOf,
  olderForms,
  rootOf,
  testdata,
} from "./cases.ts";
import { changeOf } from "./cib-change.ts";

const NOW_MS = Date.UTC(2027, 0, 15);
const OLDER = "pcs 0.12 no longer accepts";

export interface OurOutcome extends Outcome {
  /** The errors and warnings. */
  readonly said: string;
}

export interface Runners {
  /** Runs the whole command on a file. */
  command(line: Line): Promise<OurOutcome>;
  /** Runs only the interpreter, which is much faster. A command that prints counts as a success. */
  interpreter(line: Line): Promise<OurOutcome>;
}

export function runnersIn(directory: string): Runners {
  const socket = `unix:${join(directory, "none.sock")}`;
  const env = { QUORATE_CONFIG: installAgents(directory), QUORATE_SOCKET: socket };
  const agentDirectories = [join(directory, "ocf")];
  const base = fakeCliEnvironment({ env, agentDirectories, cwd: directory, wallMs: () => NOW_MS });
  const world = pcsWorld(machineFacts(base), { isLive: false, isSettled: true, nowMs: NOW_MS });
  const starts = new Map(["empty", "site"].map((name) => [name, rootOf(testdata(`${name}.xml`))]));
  const file = join(directory, "cib.xml");
  const interpreter = async (line: Line): Promise<OurOutcome> => {
    const [words, root] = [argumentsOf(line.text, file), starts.get(line.cib)!];
    const read = readPcsLine(words);
    if (!read.ok) return { exit: read.error.exit, change: [], said: read.error.message };
    if (read.value.kind === "text") return { exit: 0, change: [], said: "" };
    try {
      const result = planPcsStep(read.value.line, { root, world });
      if (!result.ok) return { exit: result.error.exit, change: [], said: result.error.message };
      const { plan, root: after, warnings } = result.value;
      const change = changeOf(root, after, { words, nowMs: NOW_MS });
      return { exit: plan.kind === "print" ? (plan.exit ?? 0) : 0, change, said: warnings.join() };
    } catch (error) {
      if (!(error instanceof MissingFact)) throw error;
      await error.load();
      return interpreter(line);
    }
  };
  const command = async (line: Line): Promise<OurOutcome> => {
    copyFileSync(testdata(`${line.cib}.xml`), file);
    const words = argumentsOf(line.text, file);
    let said = "";
    const writeError = (text: string): void => void (said += text);
    const exit = await runCli(["pcs", ...words], { ...base, writeError }, "1");
    const change = changeOf(starts.get(line.cib)!, rootOf(file), { words, nowMs: NOW_MS });
    return { exit, change, said };
  };
  return { command, interpreter };
}

/**
 * `same`: the same exit code and CIB. `older`: a listed form of an older pcs, accepted with a
 * warning and with the result of its successor. `refused`: pcs accepts the line, and Quorate
 * refuses it and changes nothing. `different`: anything else.
 */
export type Verdict = "same" | "older" | "refused" | "different";

export function judgeWith(cases: readonly Case[]): (real: Case, ours: OurOutcome) => Verdict {
  const successors = olderForms();
  return (real, ours) => {
    const isSame = ({ exit, change }: Outcome): boolean =>
      exit === ours.exit && change.join("\n") === ours.change.join("\n");
    const successor = successors.get(real.text);
    if (successor !== undefined) {
      const newer = cases.find(({ cib, text }) => cib === real.cib && text === successor);
      const isRight = newer?.exit === 0 && isSame(newer) && ours.said.includes(OLDER);
      return isRight ? "older" : "different";
    }
    if (real.exit === 0 && isSame({ exit: 1, change: [] })) return "refused";
    // pcs can fail halfway, but a command of Quorate that fails has changed nothing
    return isSame(real.exit === 0 ? real : { exit: real.exit, change: [] }) ? "same" : "different";
  };
}
