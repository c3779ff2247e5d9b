/** Replaces the references `secret:NAME` among the parameters of a fence device. */
import { secretNameIn } from "@quorate/core";
import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";
import { readNamedSecret } from "@quorate/runtime/input";
import type { DeviceAdapter } from "./device-adapter.ts";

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
        const secret = await readNamedSecret(name, directories);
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
