/**
 * Reads the files that `secret:NAME` stands for. The value is the first line of the file, which
 * must be readable only by its owner.
 */
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { isValidSecretName } from "@quorate/core";
import { readBytes } from "./read-bytes.ts";

/** Holds the secrets that an administrator has written on this node. */
export const LOCAL_SECRETS_DIRECTORY = "/etc/quorate/secrets";

const FOR_OTHERS = 0o077;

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
export async function readNamedSecret(
  name: string,
  directories: readonly string[],
): Promise<SecretReading> {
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
