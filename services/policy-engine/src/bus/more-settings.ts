/** Settings for nats-server of the administrator's own, which Quorate adds to what it writes. */
import { join } from "node:path";
import {
  type Logger,
  type QuorateConfig,
  busConfigOf,
  readText,
  runProcess,
  writeDurable,
} from "@quorate/runtime";
import { ownNatsSettings } from "@quorate/setup";

export interface MoreSettings {
  /** What belongs at the end of nats-server.conf; "" for nothing. */
  read(): Promise<string>;
  /** Why the file is not in use; null if it is. Quotes nothing of it: it may hold passwords. */
  readonly problem: string | null;
  /** nats-server runs with what `read` returned last. */
  confirm(): void;
  /**
   * nats-server does not answer. Goes back to the last settings that it ran with, until the file
   * changes again.
   */
  withdraw(): void;
}

const TIMEOUT_MS = 10_000;
const PATH = "/usr/local/sbin:/usr/sbin:/usr/local/bin:/usr/bin:/sbin:/bin";

/**
 * With a file that nats-server would not take, its last good text stays: a restart must not fail
 * for it.
 */
export function createMoreSettings({
  file,
  paths,
  log,
  path = PATH,
}: {
  readonly file: string;
  readonly paths: Pick<QuorateConfig["paths"], "data">;
  readonly log: Pick<Logger, "error" | "info">;
  /** Where nats-server is searched. */
  readonly path?: string;
}): MoreSettings {
  const head = `\n# From ${file}\n`;
  /** Null: not looked at yet. */
  let seen: string | null = null;
  let good = "";
  /** What nats-server was last seen running with, or what it had when this service started. */
  let confirmed = "";
  let problem: string | null = null;

  async function whatIsUsed(): Promise<string> {
    const text = await readText(busConfigOf(paths)).catch(() => "");
    const at = text.indexOf(head);
    return at === -1 ? "" : text.slice(at);
  }

  /** Null: nats-server takes it, or is not there to be asked. */
  async function flawOf(text: string): Promise<string | null> {
    const own = ownNatsSettings(text);
    if (own.length > 0) return `${own.join(", ")}: set by Quorate; remove it there`;
    const trial = join(paths.data, "nats-server-more.trial");
    await writeDurable(trial, text, 0o600);
    const args = ["-t", "-c", trial];
    const env = { PATH: path, LC_ALL: "C" };
    const run = runProcess({ command: "nats-server", args, env, timeoutMs: TIMEOUT_MS });
    const { code, stderr, spawnError } = await run.result;
    return code === 0 || spawnError !== null ? null : stderr.trim().replaceAll(trial, file);
  }

  return {
    async read() {
      const text = (await readText(file).catch(() => "")).trimEnd();
      if (text === seen) return good;
      if (seen === null) {
        good = await whatIsUsed();
        confirmed = good;
      }
      seen = text;
      const flaw = text === "" ? null : await flawOf(text);
      if (flaw === null) good = text === "" ? "" : `${head}${text}\n`;
      else log.error({ why: flaw }, `${file} was not taken: nats-server goes on as it was`);
      problem =
        flaw === null ? null : `${file} is invalid and ignored; the policy-engine's log says why`;
      return good;
    },
    get problem() {
      return problem;
    },
    confirm() {
      confirmed = good;
    },
    withdraw() {
      if (confirmed === good) return;
      good = confirmed;
      problem = `nats-server did not start with ${file}, which is ignored until it changes. The log of nats-server says why`;
      log.error({}, problem);
    },
  };
}
