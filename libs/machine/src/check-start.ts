/**
 * Checks whether this machine could start a resource, without starting it: an OCF agent answers
 * `validate-all`, and systemd describes the unit.
 */
import {
  SECRET_MASK,
  installCommand,
  maskValue,
  parameterSecrets,
  secretReferences,
} from "@quorate/core";
import { OCF_EXIT, agentErrorText, missingProgram, printable, unitOf } from "@quorate/ocf";
import { type Prerequisite, type Fact, absentPrerequisite, pathsIn } from "@quorate/health";
import type { RunResult } from "@quorate/runtime";
import { readNamedSecret, secretDirectories } from "@quorate/runtime/input";
import { type AgentCall, type MetaData, type Validate, agentValidator } from "./agent-validator.ts";
import { AGENT_FILE, type AgentPlaces, isExecutable } from "./agents.ts";
import { unitFault } from "./check-unit-start.ts";
import { type FindPool, poolFinder } from "./find-zfs-pools.ts";
import { asOwnGuest } from "./inspect-guests.ts";
import { localFamily } from "./local-distribution.ts";
import type { Inspector } from "./read-only-command-runner.ts";
import { destinationsIn, missingPathsIn } from "./validation/link-destinations.ts";

/** A primitive, with the parameters that a start on this node would get, including secrets. */
export interface StartNeed extends AgentCall {
  /** True if it runs here. Its validation then only shows which complaints do not matter. */
  readonly isRunning?: boolean;
  readonly canMigrate?: boolean;
  /** Returns the secrets of the whole CIB, which an `id-ref` can give a harmless name. */
  readonly secrets?: () => readonly string[];
  readonly prerequisites: () => readonly Prerequisite[];
}

type Outcome = Omit<Fact<"starts">, "resource" | "atMs">;

export const VALIDATE_MS_MAX = 10_000;
const DETAIL_LENGTH_MAX = 300;
/** Shorter secrets occur in too many ordinary words to be masked. */
const SECRET_LENGTH_MIN = 3;
const PASSED: Outcome = { outcome: "passed", detail: "", remedy: null, isFatal: false };

interface StartOptions {
  readonly places: AgentPlaces;
  readonly atMs: number;
  readonly resolvesSecrets?: boolean;
}

export async function startFacts(
  inspector: Inspector,
  needs: readonly StartNeed[],
  { places, atMs, resolvesSecrets = true }: StartOptions,
): Promise<readonly Fact<"starts">[]> {
  const validate = agentValidator(inspector, places, VALIDATE_MS_MAX);
  const findPool = poolFinder(inspector, places);
  const check = async (need: StartNeed): Promise<Outcome> => {
    if (need.standard !== "ocf") return checkUnit(inspector, need);
    const resolved = resolvesSecrets ? await withSecrets(need, places) : need;
    return "outcome" in resolved ? resolved : checkOcf(validate, findPool, resolved);
  };
  return inspector.each(needs, async (need) => ({
    resource: need.resource,
    atMs,
    ...(await check(need)),
  }));
}

/** Returns the need with the values of its secrets, or the failure if one cannot be read. */
async function withSecrets(need: StartNeed, { data }: AgentPlaces): Promise<StartNeed | Outcome> {
  const parameters = { ...need.parameters };
  const values: string[] = [];
  const agent = { class: need.standard, provider: need.provider, type: need.type };
  for (const { parameter, name } of secretReferences({ agent, parameters })) {
    const secret = await readNamedSecret(name, secretDirectories(data));
    if (!secret.ok) {
      return secret.isMissing
        ? failed(
            `${parameter} needs the secret ${name}, which is missing`,
            `quorate secret set ${name}`,
          )
        : failed(`${parameter} needs the secret ${name}, which is unusable`, secret.why);
    }
    parameters[parameter] = secret.value;
    values.push(secret.value);
  }
  return { ...need, parameters, secrets: () => [...values, ...(need.secrets?.() ?? [])] };
}

async function checkUnit(inspector: Inspector, need: StartNeed): Promise<Outcome> {
  const { standard, type, name } = need;
  const mayBeScript = standard === "lsb" || standard === "service";
  if (mayBeScript && AGENT_FILE.test(type) && (await isExecutable(`/etc/init.d/${type}`)))
    return unchecked("an init script has no validation");
  if (standard === "lsb") return failed(`${name} is not installed`, `install /etc/init.d/${type}`);
  if (standard !== "systemd" && standard !== "service")
    return unchecked(`${standard} agents have no validation`);
  const fault = await unitFault(inspector, unitOf(type));
  if (fault === "unknown") return unchecked("systemd did not answer");
  if (fault === null) return PASSED;
  const absent = fault.path === null ? null : await absentFor(need, [], fault.path);
  return absent === null ? failed(fault.text, fault.remedy) : dependent(absent);
}

async function checkOcf(validate: Validate, findPool: FindPool, need: StartNeed): Promise<Outcome> {
  const pool = need.isRunning === true ? "undecided" : await findPool(need);
  if (pool === "found") return PASSED;
  if (pool === "timed-out") return unchecked("the search for ZFS pools timed out");
  const validation = await validate(need);
  if (validation === null) return failed(`${need.name} is not installed`, "install the agent");
  if (validation.run === null) return unchecked(validation.obstacle);
  const { run, obstacle, metaData } = validation;
  const judged = await judge(need, metaData, run);
  const isFault = judged.outcome === "rejected" || judged.outcome === "failed";
  if (obstacle !== null && isFault) return unchecked(obstacle);
  const guest = judged.outcome === "passed" ? asOwnGuest(need) : null;
  if (guest === null) return judged;
  // A fatal rejection only says that our agent lacks a feature of Debian's
  const closer = await checkOcf(validate, findPool, guest);
  return closer.outcome === "rejected" && !closer.isFatal ? closer : judged;
}

async function judge(need: StartNeed, metaData: MetaData, result: RunResult): Promise<Outcome> {
  const { code, timedOut } = result;
  if (code === OCF_EXIT.ok) return need.isRunning === true ? running("") : accepted(need);
  if (timedOut) return unchecked(`validate-all took more than ${VALIDATE_MS_MAX / 1_000} s`);
  if (code === null || code === OCF_EXIT.unimplemented || code === OCF_EXIT.notRunning)
    return unchecked(`validate-all of ${need.name} gave no answer`);
  const stderr = withoutSecrets(result.stderr, need, metaData);
  const isFatal = code === OCF_EXIT.notConfigured;
  const reason = agentErrorText(stderr, DETAIL_LENGTH_MAX);
  const detail = reason === "" ? `validate-all exits with ${code}` : reason;
  if (need.isRunning === true) return running(detail);
  const program = code === OCF_EXIT.notInstalled ? missingProgram(reason) : null;
  // A program with a path may be on the shared disk
  if (program !== null && !program.name.includes("/")) {
    const remedy =
      program.package === null ? "install it" : installCommand(localFamily(), program.package);
    return failed(`${need.name} needs the program ${program.name}, which is not installed`, remedy);
  }
  const values = [
    ...Object.values(need.parameters),
    ...metaData.parameters.flatMap((one) =>
      one.name in need.parameters ? [] : (one.default ?? []),
    ),
  ];
  const absent = await absentFor(need, values, `${result.stdout}\n${result.stderr}`);
  if (absent !== null) return dependent(absent);
  const remedy = `correct this, for example with the files of the node that runs ${need.resource}`;
  return { outcome: "rejected", detail, remedy, isFatal };
}

/** Agents accept a missing device, and only a known storage agent can be relied on to create it. */
async function accepted(need: StartNeed): Promise<Outcome> {
  const devices = Object.values(need.parameters).filter((value) => value.startsWith("/dev/"));
  const missing = await missingPathsIn(devices.join("\n"));
  const earlier = missing.length === 0 ? [] : need.prerequisites();
  if (earlier.some(({ kind }) => kind === "device")) return PASSED;
  const creator = earlier.find(({ mayCreate }) => missing.some((path) => mayCreate?.(path)));
  return creator === undefined ? PASSED : dependent(creator);
}

async function absentFor(
  need: StartNeed,
  values: readonly string[],
  output: string,
): Promise<Prerequisite | null> {
  const prerequisites = need.prerequisites();
  if (prerequisites.length === 0) return null;
  const destinations = await destinationsIn([output, ...values].join("\n"));
  // An agent that blames no file may have missed one that its parameters name
  const blamed = pathsIn(output).length > 0 ? output : Object.values(need.parameters).join("\n");
  const missing = await missingPathsIn(blamed);
  return absentPrerequisite(prerequisites, { values, output, destinations, missing });
}

function withoutSecrets(
  text: string,
  { parameters, secrets }: StartNeed,
  metaData: MetaData,
): string {
  const isPrivate = (name: string): boolean =>
    metaData.parameters.some((one) => one.name === name && one.private);
  const own = parameterSecrets(parameters, (name) => ({ isPrivate: isPrivate(name) }));
  const masked = [...own, ...(secrets?.() ?? [])]
    .toSorted((a, b) => b.length - a.length)
    .filter(({ length }) => length >= SECRET_LENGTH_MIN)
    .reduce((rest, secret) => rest.replaceAll(secret, SECRET_MASK), text);
  return printable(maskValue("output", masked).text);
}

function failed(detail: string, remedy: string): Outcome {
  return { outcome: "failed", detail, remedy, isFatal: false };
}

function running(detail: string): Outcome {
  return { outcome: "running", detail, remedy: null, isFatal: false };
}

function unchecked(detail: string): Outcome {
  return { outcome: "unchecked", detail, remedy: null, isFatal: false };
}

function dependent({ resource, name }: Prerequisite): Outcome {
  return unchecked(`the check needs ${resource}${name === "" ? "" : ` (${name})`} to be started`);
}
