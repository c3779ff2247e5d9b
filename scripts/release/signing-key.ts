/** Signs with the publisher's key. The secret key and its passphrase stay with gpg-agent. */
import { readlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isatty } from "node:tty";
import { BuildError, output } from "../package/build-tools.ts";

/** The number of the algorithm in RFC 4880, section 9.1. */
const RSA = "1";
/** Positions in gpg's status line VALIDSIG. */
const VALIDSIG = { signingKey: 0, algorithm: 6 };

export interface SigningKey {
  readonly fingerprint: string;
  /** The ASCII-armoured public key. */
  readonly publicKey: string;
  /** Writes a detached signature, by default to FILE.asc. */
  sign(file: string, signature?: string): void;
  /** Writes a copy of the file that contains its signature. */
  clearSign(file: string, copy: string): void;
  signRpm(file: string): void;
  /** True if FILE.asc is a valid signature of the file by the subkey that signs now. */
  hasSigned(file: string): boolean;
}

/**
 * Finds the key, and signs a file in `work` to prove that the key is usable.
 * @throws BuildError if it is missing, ambiguous, expired, locked or not an RSA key.
 */
export function openSigningKey(name: string, work: string): SigningKey {
  const fingerprint = findSecretKey(name);
  // gpg's own input is a pipe, so pinentry must be told the terminal
  const env = isatty(0) ? { GPG_TTY: readlinkSync("/proc/self/fd/0") } : {};
  // Without the exclamation mark, gpg signs with the newest subkey
  const signer = name.endsWith("!") ? name : fingerprint;
  const trial = join(work, "trial");
  const options = ["--batch", "--armor", "--digest-algo", "SHA256", "--local-user", signer];
  const gpg = (...args: readonly string[]): string => output("gpg", [...options, ...args], { env });
  const key: SigningKey = {
    fingerprint,
    publicKey: `${gpg("--export-options", "export-minimal", "--export", fingerprint)}\n`,
    sign: (file, signature = `${file}.asc`) => gpg("--output", signature, "--detach-sign", file),
    clearSign: (file, copy) => gpg("--output", copy, "--clearsign", file),
    signRpm(file) {
      const program = `__gpg ${output("sh", ["-c", "command -v gpg"])}`;
      const macros = [program, `_gpg_name ${signer}`, "_gpg_digest_algo sha256"];
      const defines = macros.flatMap((macro) => ["--define", macro]);
      output("rpmsign", [...defines, "--addsign", file], { env });
    },
    hasSigned: (file) => verify(file)[VALIDSIG.signingKey] === trialFields[VALIDSIG.signingKey],
  };
  writeFileSync(trial, "A test of the signing key\n");
  try {
    key.sign(trial);
  } catch (error) {
    if (!(error instanceof BuildError)) throw error;
    const advice = "Check that it has not expired, and that gpg can ask for its passphrase.";
    throw new BuildError(`Cannot sign with the key ${fingerprint}. ${advice}\n${error.message}`);
  }
  const trialFields = verify(trial);
  if (trialFields[VALIDSIG.algorithm] !== RSA) {
    throw new BuildError(
      `The key ${fingerprint} does not sign with RSA, which the rpm of RHEL 8 needs.\n` +
        "Create a key with: gpg --quick-generate-key NAME rsa4096 sign never",
    );
  }
  return key;
}

function findSecretKey(name: string): string {
  const listing = queryGpg("--with-colons", "--list-secret-keys", "--", name);
  const found = [...listing.matchAll(/^sec:.*\nfpr:+(\w+):/gm)].map(([, one = ""]) => one);
  const [fingerprint] = found;
  if (fingerprint === undefined) {
    throw new BuildError(
      `GnuPG has no secret key "${name}". Choose one from gpg --list-secret-keys,\n` +
        "import a key file with gpg --import FILE, or set GNUPGHOME.",
    );
  }
  if (found.length === 1) return fingerprint;
  throw new BuildError(
    [`"${name}" matches several keys. Pass one to --key:`, ...found].join("\n  "),
  );
}

/** Returns the fields of VALIDSIG, or none if FILE.asc is not a valid signature. */
function verify(file: string): readonly string[] {
  const status = queryGpg("--status-fd", "1", "--verify", `${file}.asc`, file);
  return /^\[GNUPG:\] VALIDSIG (.*)/m.exec(status)?.[1]?.split(" ") ?? [];
}

/** Returns "" if gpg fails, which is how it reports an unknown key or a bad signature. */
function queryGpg(...args: readonly string[]): string {
  try {
    return output("gpg", ["--batch", ...args]);
  } catch (error) {
    if (error instanceof BuildError) return "";
    throw error;
  }
}
