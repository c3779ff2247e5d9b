/** Checks that this machine can read the secrets of fence devices. Contacts no device. */
import { access, constants } from "node:fs/promises";
import { secretNameIn } from "@quorate/core";
import type { Fact } from "@quorate/health";
import { readNamedSecret, secretDirectories } from "@quorate/runtime/input";
import { type AgentPlaces, fenceEnvironment } from "./agents.ts";
import type { Inspector } from "./read-only-command-runner.ts";

export interface DeviceWithSecrets {
  readonly id: string;
  readonly parameters: Readonly<Record<string, string>>;
}

const SCRIPTS = ["password_script", "passwd_script", "snmp_priv_passwd_script"];
/** A command line without any syntax of the shell, through which some fence agents run it. */
const PLAIN_COMMAND = /^[\w /.,:=@+-]+$/;
const KEY_FILE = "identity_file";
/** A gateway with a unit of its own has credentials that this process does not get. */
const GATEWAY_CREDENTIALS = "/run/credentials/quorate-fencing-gateway.service";

export async function fenceSecretFacts(
  inspector: Inspector,
  devices: readonly DeviceWithSecrets[],
  places: AgentPlaces,
): Promise<readonly Fact<"fenceSecrets">[]> {
  const answers = new Map<string, Promise<string | null>>();
  const faultOf = (name: string, value: string): Promise<string | null> => {
    const key = `${name}=${value}`;
    if (!answers.has(key))
      answers.set(key, name === KEY_FILE ? keyFault(value) : scriptFault(inspector, value, places));
    return answers.get(key)!;
  };
  return inspector.each(devices, async ({ id, parameters }) => {
    for (const name of Object.values(parameters).flatMap((value) => secretNameIn(value) ?? [])) {
      const directories = [...secretDirectories(places.data), GATEWAY_CREDENTIALS];
      const secret = await readNamedSecret(name, directories);
      if (secret.ok) continue;
      return { device: id, detail: secret.isMissing ? `there is no secret ${name}` : secret.why };
    }
    for (const name of [KEY_FILE, ...SCRIPTS]) {
      const value = parameters[name] ?? "";
      const fault = value.startsWith("/") ? await faultOf(name, value) : null;
      if (fault !== null) return { device: id, detail: `its ${name} ${fault}` };
    }
    return [];
  });
}

function keyFault(path: string): Promise<string | null> {
  return access(path, constants.R_OK).then(
    () => null,
    () => `${path} does not exist`,
  );
}

/** The result names neither the command nor its output, which observers may not see. */
async function scriptFault(
  inspector: Inspector,
  script: string,
  places: AgentPlaces,
): Promise<string | null> {
  const [program = "", ...args] = script.trim().split(/\s+/);
  if (!PLAIN_COMMAND.test(script)) return null;
  if ((await keyFault(program)) !== null) return "does not exist";
  const env = fenceEnvironment(places);
  const { code, stdout, timedOut } = await inspector.call(program, args, { env });
  if (timedOut) return null;
  if (code !== 0) return code === null ? "cannot be run" : `exits with ${code}`;
  return stdout.trim() === "" ? "prints nothing" : null;
}
