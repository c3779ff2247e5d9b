/** Runs a recorded line through `quorate crm`, and compares the result with the recorded one. */
import { join } from "node:path";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../../services/quorate/src/run-cli.ts";
import { type Case, type Line, rootOf } from "../pcs-differential/cases.ts";
import { equivalentOf, itemsAfter, outcomeOf } from "./cases.ts";
import { DIFFERENCES, type OurOutcome, isSameList } from "./differences.ts";

const NOW_MS = Date.UTC(2027, 0, 15);

export async function ourOutcome(line: Line, directory: string): Promise<OurOutcome> {
  const file = join(directory, "cib.xml");
  let [output, errors] = ["", ""];
  const environment = fakeCliEnvironment({
    env: { CIB_file: file, QUORATE_SOCKET: `unix:${join(directory, "none.sock")}` },
    cwd: directory,
    wallMs: () => NOW_MS,
    write: (text) => void (output += text),
    writeError: (text) => void (errors += text),
  });
  const outcome = await outcomeOf(line, file, async (words) => {
    const exit = await runCli(words[0] === "crm" ? words : ["crm", ...words], environment, "1");
    return { exit, output, errors, nowMs: NOW_MS };
  });
  return { ...outcome, said: errors, root: rootOf(file) };
}

/** Returns `same`, `different`, or the id of a deliberate difference. */
export function verdictOf(real: Case, ours: OurOutcome, cases: readonly Case[]): string {
  // crmsh exits with 1 whatever has failed
  const isShell = real.text.startsWith("crm ");
  const isSameExit = isShell ? (real.exit === 0) === (ours.exit === 0) : real.exit === ours.exit;
  // The real tools can fail halfway, but a command of Quorate that fails has changed nothing
  const expected = itemsAfter(real, real.exit === 0 ? real.change : []);
  if (isSameExit && isSameList(expected, itemsAfter(real, ours.change))) return "same";
  const text = equivalentOf(real);
  if (text === null) {
    const found = Object.entries(DIFFERENCES).find(([, explains]) => explains(real, ours));
    return found?.[0] ?? "different";
  }
  const equivalent = cases.find((one) => one.batch === real.batch && one.text === text);
  const isRight = equivalent !== undefined && verdictOf(equivalent, ours, cases) !== "different";
  return isRight ? "clone-member" : "different";
}
