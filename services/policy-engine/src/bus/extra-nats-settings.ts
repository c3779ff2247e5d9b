/** The administrator's extra nats-server settings, appended to the generated configuration. */
import { join } from "node:path";
import { NATS_SERVER_DIRECTORIES } from "@quorate/core";
import {
  type Logger,
  type QuorateConfig,
  busConfigOf,
  readText,
  runProcess,
  writeDurable,
} from "@quorate/runtime";
import { ownNatsSettings } from "@quorate/setup";

export interface ExtraSettings {
  /** Returns the text to append to nats-server.conf, or "" if there is none. */
  read(): Promise<string>;
  /**
   * Why the settings file is ignored, or null if the file is used. Never quotes the file, which may
   * hold passwords.
   */
  readonly problem: string | null;
  /** Records that nats-server is running with the settings that `read` last returned. */
  confirm(): void;
  /**
   * Reverts to the last confirmed settings until the file changes again. Called when nats-server
   * does not answer.
   */
  withdraw(): void;
}

const TIMEOUT_MS = 10_000;
const PATH = NATS_SERVER_DIRECTORIES.join(":");

/**
 * Creates the reader of the extra settings file. If the file becomes invalid, its last valid text
 * is used, so that nats-server can still restart.
 */
export function createExtraSettings({
  file,
  paths,
  log,
  path = PATH,
}: {
  readonly file: string;
  readonly paths: Pick<QuorateConfig["paths"], "data">;
  readonly log: Pick<Logger, "error" | "info">;
  /** The PATH in which to find nats-server. */
  readonly path?: string;
}): ExtraSettings {
  const head = `\n# From ${file}\n`;
  /** The text last read from the file, or null before the first read. */
  let seen: string | null = null;
  let good = "";
  /**
   * The last settings that nats-server is known to have run with. Initially, these are the settings
   * found at startup.
   */
  let confirmed = "";
  let problem: string | null = null;

  async function whatIsUsed(): Promise<string> {
    const text = await readText(busConfigOf(paths)).catch(() => "");
    const at = text.indexOf(head);
    return at === -1 ? "" : text.slice(at);
  }

  /** Returns the validation error, or null if the text is valid or nats-server cannot be run. */
  async function findError(text: string): Promise<string | null> {
    const own = ownNatsSettings(text);
    if (own.length > 0) return `${own.join(", ")}: managed by Quorate; remove from the file`;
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
      const flaw = text === "" ? null : await findError(text);
      if (flaw === null) good = text === "" ? "" : `${head}${text}\n`;
      else log.error({ why: flaw }, `${file} is invalid; nats-server keeps its previous settings`);
      problem =
        flaw === null
          ? null
          : `${file} is invalid and ignored. For the cause, see \`journalctl -u 'quorate-*'\` there`;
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
      problem =
        `nats-server did not start with ${file}, which is ignored until it changes. ` +
        "See `journalctl -u quorate-nats-server` there";
      log.error({}, problem);
    },
  };
}
