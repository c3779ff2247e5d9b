/**
 * Runs `crm_simulate` through one long-lived shell, which may be inside a container or chroot.
 *
 * - QUORATE_PACEMAKER_SHELL: the command that starts the shell; `sh` by default.
 * - QUORATE_PACEMAKER_CACHE: a directory that has the same path in that shell. Results stay there,
 *   and are reused for the same CIB. By default, a temporary directory is used for each call.
 */
// oxlint-disable-next-line no-restricted-imports -- this test tool must run crm_simulate
import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";

/** The files that crm_simulate wrote; "" for a file that it did not write. */
export interface Simulated {
  readonly output: string;
  readonly graph: string;
  readonly cibAfter: string;
}

const TIMEOUT_S = 60;
const MAJOR_VERSION = 3;

function shellCommand(): [string, string[]] {
  const [command = "sh", ...args] = (process.env["QUORATE_PACEMAKER_SHELL"] ?? "sh").split(" ");
  return [command, args];
}

/** Returns why crm_simulate cannot serve as the reference, or null if it can. */
export function whyNoPacemaker(): string | null {
  const options = { input: "crm_simulate --version", timeout: TIMEOUT_S * 1000 };
  const { stdout } = spawnSync(...shellCommand(), options);
  const version = /^Pacemaker (\d[\d.]*)/.exec(String(stdout))?.[1];
  if (Number.parseInt(version ?? "", 10) === MAJOR_VERSION) return null;
  return (
    `crm_simulate ${version === undefined ? "is not installed" : `has version ${version}`}. ` +
    "Install pacemaker-cli-utils of Debian 13, or set QUORATE_PACEMAKER_SHELL."
  );
}

/** Simulates the CIB's transition. Calls must not overlap. Throws if there is no Pacemaker 3. */
export async function simulate(cibXml: string, date = ""): Promise<Simulated> {
  const cache = process.env["QUORATE_PACEMAKER_CACHE"];
  const folder =
    cache === undefined
      ? mkdtempSync(join(tmpdir(), "quorate-oracle-"))
      : join(
          cache,
          createHash("sha256")
            .update(cibXml + date)
            .digest("hex")
            .slice(0, 32),
        );
  const read = (name: string): string =>
    existsSync(join(folder, name)) ? readFileSync(join(folder, name), "utf8") : "";
  try {
    if (!existsSync(join(folder, "done"))) {
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, "cib.xml"), cibXml);
      await runIn(folder, date);
    }
    return { output: read("output.xml"), graph: read("graph.xml"), cibAfter: read("after.xml") };
  } finally {
    if (cache === undefined) rmSync(folder, { recursive: true, force: true });
  }
}

let shell: { readonly ask: (line: string) => Promise<string | undefined> } | null = null;

async function runIn(folder: string, date: string): Promise<void> {
  shell ??= startShell();
  // Ignore other exit codes: an incomplete graph gives one too, but the output is valid.
  const answer = await shell.ask(
    `cd ${quoted(folder)} && { LC_ALL=C TZ=UTC CIB_shadow_dir=. ` +
      `timeout ${TIMEOUT_S} crm_simulate -x cib.xml -S --output-as=xml -G graph.xml -O after.xml ` +
      (date === "" ? "" : `-t ${quoted(date)} `) +
      "</dev/null >output.xml 2>errors.txt; [ $? != 124 ] && : >done; }; echo $?",
  );
  if (answer !== "0") throw new Error(`crm_simulate timed out, or cannot use ${folder}`);
}

function quoted(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}

function startShell(): NonNullable<typeof shell> {
  const missing = whyNoPacemaker();
  if (missing !== null) throw new Error(missing);
  const child = spawn(...shellCommand(), { stdio: ["pipe", "pipe", "ignore"] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  // An idle shell does not keep this process alive, and ends with its input.
  const output = child.stdout as Socket;
  for (const handle of [child, child.stdin as Socket, output]) handle.unref();
  return {
    async ask(line) {
      output.ref();
      child.stdin.write(`${line}\n`);
      const answer = await lines.next();
      output.unref();
      return answer.done === true ? undefined : answer.value;
    },
  };
}
