/**
 * Gathers this host's facts about virtual machines: their definitions, and whether libvirt answers
 * on each target of a migration. Quorate's agent reads the files, also for the guests of Debian's.
 */
import { createHash } from "node:crypto";
import { join } from "node:path";
import type { Fact } from "@quorate/health";
import { printable } from "@quorate/ocf";
import { type AgentPlaces, findOcfAgent, ocfEnvironment } from "./agents.ts";
import type { StartNeed } from "./check-start.ts";
import { type Inspector, failureOf } from "./read-only-command-runner.ts";

export interface GuestNeed extends Pick<StartNeed, "resource" | "parameters" | "prerequisites"> {
  /** The other members to which it may migrate. */
  readonly targets: readonly string[];
}

/** Resolves with the reason why libvirt does not answer at the URI, or null. */
type Connect = (uri: string) => Promise<string | null>;

const AGENT = { provider: "quorate", type: "VirtualDomain" };
const READ_MS = 5_000;
const CONNECT_MS = 8_000;

export async function guestFacts(
  inspector: Inspector,
  needs: readonly GuestNeed[],
  places: AgentPlaces,
): Promise<readonly Fact<"guests">[]> {
  const command = needs.length === 0 ? null : await findOcfAgent(AGENT, places.resourceAgents);
  if (command === null) return [];
  const logins = new Map<string, Promise<string | null>>();
  const facts = await inspector.each(needs, async (need) => {
    const { resource, parameters, targets } = need;
    const call = { resource, parameters, agent: AGENT, task: "inspect", meta: {} };
    const env = {
      ...ocfEnvironment({ ...call, intervalMs: 0, timeoutMs: READ_MS }, places),
      QUORATE_ATTRIBUTES: join(places.host.stateDirectory, "../attributes.sock"),
    };
    const args = ["inspect", ...targets];
    const { code, stdout } = await inspector.call(command, args, { env, timeoutMs: READ_MS });
    if (code !== 0) return [];
    return factsOf(need, stdout, (uri) => {
      if (!logins.has(uri)) logins.set(uri, loginFailure(inspector, uri, env));
      return logins.get(uri)!;
    });
  });
  if (facts.length < needs.length)
    inspector.note("starts", "the files and migration paths of some guests were not checked");
  return facts;
}

async function factsOf(need: GuestNeed, output: string, connect: Connect): Promise<Fact<"guests">> {
  const valuesOf = (key: string): string[] =>
    [...output.matchAll(new RegExp(`^${key} (.*)`, "gm"))].map(([, value]) => printable(value!));
  const paths = valuesOf("uri").map(async (value) => {
    const [target = "", ...uri] = value.split(" ");
    const cause = await connect(uri.join(" "));
    return cause === null ? [] : { target, cause };
  });
  const [error = null] = valuesOf("error");
  return {
    resource: need.resource,
    fileError: error === null || isMountedLater(need, need.parameters["config"]) ? null : error,
    parts: valuesOf("part").map((value) => ({
      name: value.split(" ")[0]!,
      digest: createHash("sha256").update(value).digest("hex").slice(0, 16),
    })),
    autostart: valuesOf("autostart")[0] ?? null,
    processor: need.targets.length === 0 ? null : (valuesOf("processor")[0] ?? null),
    lacks: valuesOf("lack").flatMap((value) => {
      const [path = "", ...reason] = value.split(" ");
      return isMountedLater(need, path.replaceAll("%20", " ")) ? [] : reason.join(" ");
    }),
    unreachable: (await Promise.all(paths)).flat(),
  };
}

/** True if the path is on a disk that another resource mounts. */
function isMountedLater({ prerequisites }: GuestNeed, path = ""): boolean {
  return prerequisites().some(
    ({ kind, name }) => kind === "directory" && path.startsWith(`${name}/`),
  );
}

async function loginFailure(
  { call }: Inspector,
  uri: string,
  env: Record<string, string>,
): Promise<string | null> {
  const options = { env: { ...env, LC_ALL: "C" }, timeoutMs: CONNECT_MS };
  const result = await call("virsh", ["--quiet", "--connect", uri, "uri"], options);
  // The validation reports a missing virsh, which is no fault of the target
  if (result.code === 0 || result.spawnError !== null) return null;
  if (result.timedOut) return `libvirt has not answered within ${CONNECT_MS / 1_000} s`;
  return printable(failureOf(result).replace(/^error: /, ""));
}
