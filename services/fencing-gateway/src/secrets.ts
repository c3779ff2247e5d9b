/**
 * Keeps secrets out of the CIB, where every reader would see them. In a parameter such as
 * `passwd=secret:apc`, the value is replaced by the first line of the file `apc`, which is looked
 * up in this service's systemd credentials and in `/etc/quorate/secrets`. The file must be readable
 * only by its owner.
 */
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { type DeviceResult, type DeviceRun, secretNameIn } from "@quorate/fencing-gateway";
import { readBytes } from "@quorate/runtime/input";
import type { DeviceAdapter } from "./device-adapter.ts";

const NAME = /^[A-Za-z0-9][\w.-]{0,63}$/;
const FOR_OTHERS = 0o077;

/**
 * Wraps an adapter so that `secret:NAME` parameters are read from files. `directories` are searched
 * in order.
 */
export function withSecretFiles(
  adapter: DeviceAdapter,
  directories: readonly string[],
): DeviceAdapter {
  return {
    async run(run, signal) {
      const secrets = new Map<string, string>();
      for (const [parameter, value] of Object.entries(run.device.parameters)) {
        const name = secretNameIn(value);
        if (name === null) continue;
        const secret = await readSecret(name, directories);
        if (!secret.ok) return { kind: "failed", detail: `${parameter}: ${secret.why}` };
        secrets.set(parameter, secret.value);
      }
      if (secrets.size === 0) return adapter.run(run, signal);
      const result = await adapter.run(filled(run, secrets), signal);
      return withoutSecrets(result, [...secrets.values()]);
    },
    close: () => adapter.close(),
  };
}

function filled(run: DeviceRun, secrets: ReadonlyMap<string, string>): DeviceRun {
  const parameters = { ...run.device.parameters, ...Object.fromEntries(secrets) };
  return { ...run, device: { ...run.device, parameters } };
}

/**
 * Masks the secrets in the result's detail, longest first, because one secret may contain another.
 */
function withoutSecrets(result: DeviceResult, secrets: readonly string[]): DeviceResult {
  // Trim each secret before searching for it, because the detail text was trimmed and may end with
  // a secret.
  const said = secrets.map((one) => one.trim());
  const ordered = said.filter((one) => one !== "").toSorted((a, b) => b.length - a.length);
  const detail = ordered.reduce((text, one) => text.replaceAll(one, "***"), result.detail);
  return { ...result, detail };
}

type Read =
  | { readonly ok: true; readonly value: string }
  | { readonly ok: false; readonly why: string };

async function readSecret(name: string, directories: readonly string[]): Promise<Read> {
  if (!NAME.test(name)) return { ok: false, why: "secret: must be followed by a plain file name" };
  for (const directory of directories) {
    const file = join(directory, name);
    try {
      const { mode } = await stat(file);
      if ((mode & FOR_OTHERS) !== 0) {
        return { ok: false, why: `${file} is accessible to other users. Run: chmod 600 ${file}` };
      }
      const [line = ""] = (await readBytes(file)).toString().split(/\r?\n/);
      return { ok: true, value: line };
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code !== "ENOENT")
        return { ok: false, why: `${file} cannot be read (${code ?? "error"})` };
    }
  }
  return { ok: false, why: `there is no secret ${name} in ${directories.join(" or ")}` };
}
