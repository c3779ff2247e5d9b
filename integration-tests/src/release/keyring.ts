/** A throw-away GnuPG keyring. */
import { mkdtempSync, rmSync } from "node:fs";
import { output } from "../../../scripts/package/build-tools.ts";

export interface Keyring {
  readonly env: { readonly GNUPGHOME: string };
  gpg(...args: readonly string[]): string;
  /** Stops the keyring's agent, and deletes the keys. */
  remove(): void;
}

export function makeKeyring(): Keyring {
  // TMPDIR may be too long for the path of the agent's socket
  const env = { GNUPGHOME: mkdtempSync("/tmp/quorate-keys-") };
  return {
    env,
    gpg: (...args) => output("gpg", ["--batch", "--passphrase", "", ...args], { env }),
    remove() {
      output("gpgconf", ["--kill", "all"], { env });
      rmSync(env.GNUPGHOME, { recursive: true, force: true });
    },
  };
}
