/**
 * Checks a cluster-wide recipient. Whoever adds one may have no account on the nodes, so it runs no
 * program, and names no file or socket that a node would open. The command, the policy-engine and
 * the notifier all apply this check.
 */
import { type Result, type SharedSink, err, ok } from "@quorate/core";
import type { SinkFlaw } from "./common.ts";
import { type SinkConfig, sinkFiles, sinkFlaws, sinkSchema } from "./kinds.ts";

export interface UsableSink {
  readonly config: SinkConfig;
  /** The secrets, by the paths in `config`. Those paths cannot be opened. */
  readonly secrets: ReadonlyMap<string, string>;
}

const LOCAL_ONLY = "is allowed only in quorate.yaml";
const SECRET_LENGTH_MAX = 16_384;

/** Checks everything but the secrets. No error quotes a secret. */
export function checkSharedSettings(settings: unknown): Result<SinkConfig, readonly SinkFlaw[]> {
  const parsed = sinkSchema.safeParse(settings);
  if (!parsed.success) {
    return err(
      parsed.error.issues.flatMap((issue) => {
        const path = issue.path.map((key) => (typeof key === "symbol" ? String(key) : key));
        if (issue.code === "unrecognized_keys")
          return issue.keys.map((key) => ({ path: [...path, key], message: "unknown key" }));
        return [{ path, message: issue.message.replace(/^Invalid input: /, "") }];
      }),
    );
  }
  const own = sinkFlaws([parsed.data]).map((flaw) => ({ ...flaw, path: flaw.path.slice(1) }));
  const flaws = [...localParts(parsed.data), ...own];
  return flaws.length === 0 ? ok(parsed.data) : err(flaws);
}

/** Returns the paths of the secret files that a sink names. */
export function secretFilesOf(config: SinkConfig): readonly string[] {
  return sinkFiles([config]).flatMap(({ file, kind }) => (kind === "secret" ? (file ?? []) : []));
}

/** On failure, returns the reason, which starts with the recipient's name. */
export function usableSink({ settings, secrets: given }: SharedSink): Result<UsableSink, string> {
  const checked = checkSharedSettings(settings);
  const name = JSON.stringify(settings.name);
  if (!checked.ok) return err(`${name}: ${checked.error.map(sinkFlawText).join("; ")}`);
  const config = JSON.parse(JSON.stringify(checked.value)) as typeof checked.value;
  const secrets = new Map<string, string>();
  for (const { path, file } of sinkFiles([config])) {
    if (typeof file !== "string") continue;
    const secret = Object.hasOwn(given, file) ? given[file] : undefined;
    if (secret === undefined || secret.length > SECRET_LENGTH_MAX) {
      const message = `expected a secret of at most ${SECRET_LENGTH_MAX} characters`;
      return err(`${name}: ${sinkFlawText({ path: path.slice(1), message })}`);
    }
    const unreadable = `/dev/null/${secrets.size}`;
    secrets.set(unreadable, secret);
    setAt(config, path.slice(1), unreadable);
  }
  return ok({ config, secrets });
}

export function sinkFlawText({ path, message }: SinkFlaw): string {
  return path.length === 0 ? message : `${path.join(".")}: ${message}`;
}

function localParts(config: SinkConfig): readonly SinkFlaw[] {
  if (config.kind === "program" || config.kind === "module")
    return [{ path: ["kind"], message: `${config.kind} ${LOCAL_ONLY}` }];
  const flaws: SinkFlaw[] = sinkFiles([config])
    .filter(({ file, kind }) => typeof file === "string" && kind !== "secret")
    .map(({ path }) => ({ path: path.slice(1), message: `a file on the nodes ${LOCAL_ONLY}` }));
  if (config.kind === "syslog" && config.address.startsWith("/") && config.address !== "/dev/log")
    flaws.push({ path: ["address"], message: `a socket other than /dev/log ${LOCAL_ONLY}` });
  if ("allowLinkLocal" in config && config.allowLinkLocal === true)
    flaws.push({ path: ["allowLinkLocal"], message: LOCAL_ONLY });
  if (config.name === "jetstream")
    flaws.push({ path: ["name"], message: '"jetstream" is reserved for the built-in sink' });
  return flaws;
}

function setAt(object: object, [key, ...rest]: SinkFlaw["path"], value: string): void {
  if (rest.length === 0) Reflect.set(object, key!, value);
  else setAt(Reflect.get(object, key!) as object, rest, value);
}
