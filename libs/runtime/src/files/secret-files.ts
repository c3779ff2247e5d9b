/**
 * Reads the files that `secret:NAME` stands for. The value is the first line of the file, which
 * must be readable only by its owner.
 */
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { isValidSecretName, secretReferences } from "@quorate/core";
import { readBytes } from "./read-bytes.ts";

/** Holds the secrets that an administrator has written on this node. */
export const LOCAL_SECRETS_DIRECTORY = "/etc/quorate/secrets";

const FOR_OTHERS = 0o077;
const READ_MS_MAX = 10_000;

/** `why` never contains a part of the file. `isMissing` is true if no directory has the name. */
export type SecretReading =
  | { readonly ok: true; readonly value: string }
  | { readonly ok: false; readonly why: string; readonly isMissing: boolean };

/** Returns the directory of this node's copies of the shared secrets. `data` is `paths.data`. */
export function sharedSecretsDirectory(data: string): string {
  return join(data, "secrets");
}

/**
 * Returns the directories to search, in order: the shared secrets, the service's systemd
 * credentials, and the local files.
 */
export function secretDirectories(data: string): readonly string[] {
  const { CREDENTIALS_DIRECTORY: credentials } = process.env;
  return [
    sharedSecretsDirectory(data),
    ...(credentials === undefined ? [] : [credentials]),
    LOCAL_SECRETS_DIRECTORY,
  ];
}

/** Reads a secret from the first of `directories` that has it. Never rejects. */
export function readNamedSecret(
  name: string,
  directories: readonly string[],
): Promise<SecretReading> {
  const { promise, resolve } = Promise.withResolvers<SecretReading>();
  const timer = setTimeout(resolve, READ_MS_MAX, unusable(`reading the secret ${name} timed out`));
  void search(name, directories).then(resolve);
  return promise.finally(() => clearTimeout(timer));
}

/**
 * Returns the values of a resource's references, by parameter. `faults` has a text for each one
 * that cannot be read.
 */
export async function readResourceSecrets(
  call: Parameters<typeof secretReferences>[0],
  directories: readonly string[],
): Promise<{ readonly values: Record<string, string>; readonly faults: readonly string[] }> {
  const values: Record<string, string> = {};
  const faults: string[] = [];
  for (const { parameter, name } of secretReferences(call)) {
    const reading = await readNamedSecret(name, directories);
    if (reading.ok) values[parameter] = reading.value;
    else faults.push(`${parameter}: ${reading.why}`);
  }
  return { values, faults };
}

async function search(name: string, directories: readonly string[]): Promise<SecretReading> {
  if (!isValidSecretName(name)) return unusable("secret: must be followed by a plain file name");
  for (const directory of directories) {
    const file = join(directory, name);
    try {
      const { mode } = await stat(file);
      if ((mode & FOR_OTHERS) !== 0)
        return unusable(`${file} is accessible to other users. Run: chmod 600 ${file}`);
      const [line = ""] = (await readBytes(file)).toString().split(/\r?\n/);
      return { ok: true, value: line };
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code !== "ENOENT") return unusable(`${file} cannot be read (${code ?? "error"})`);
    }
  }
  const why = `this node has no secret ${name}. Run: quorate secret set ${name}`;
  return { ok: false, why, isMissing: true };
}

function unusable(why: string): SecretReading {
  return { ok: false, why, isMissing: false };
}
