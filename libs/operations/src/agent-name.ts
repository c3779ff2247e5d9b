/** The grammar of an agent's name, `[CLASS:[PROVIDER:]]TYPE`, for every front end. */
import { type Result, SERVICE_NAME, err, ok } from "@quorate/core";
import { refuse } from "./refusal.ts";

/** The attributes of a primitive that name its agent. Only class `ocf` has a provider. */
export type AgentAttributes = Readonly<{ class: string; provider?: string; type: string }>;

export interface AgentNameError {
  readonly expected: string;
  /** Valid names, one of which the user may have meant. */
  readonly candidates: readonly string[];
}

/** A file, or a path such as `external/ipmi`. */
const FILE = /^[\w./+-][\w./@+-]*$/;
/** A file in /etc/init.d. */
const SCRIPT = /^\w[\w.@+-]*$/;
const TYPES: ReadonlyMap<string, RegExp> = new Map([
  ["ocf", FILE],
  ["stonith", FILE],
  ["systemd", SERVICE_NAME],
  ["service", SERVICE_NAME],
  ["lsb", SCRIPT],
  ["heartbeat", FILE],
  ["upstart", FILE],
  ["nagios", FILE],
]);
/** Older tools print two colons after the class. */
const CLASS_AND_REST = /^([^:]*)::?(.*)$/s;

/**
 * Agent types that only the OCF provider `pacemaker` has. Any other type that is given without a
 * provider defaults to `heartbeat`.
 */
const PACEMAKER_AGENTS: ReadonlySet<string> = new Set([
  "attribute",
  "ClusterMon",
  "controld",
  "HealthCPU",
  "HealthIOWait",
  "HealthSMART",
  "ifspeed",
  "NodeUtilization",
  "ping",
  "pingd",
  "remote",
  "Stateful",
  "SysInfo",
  "SystemHealth",
]);

/** The class is not case-sensitive, and defaults to `ocf`. */
export function parseAgentName(name: string): Result<AgentAttributes, AgentNameError> {
  const [, given = "ocf", rest = name] = CLASS_AND_REST.exec(name) ?? [];
  const standard = given.toLowerCase();
  const pattern = TYPES.get(standard);
  if (pattern === undefined) {
    const classes = [...TYPES.keys()];
    return err({
      expected: `an agent class (${classes.join(", ")}) before the first colon`,
      candidates: classes.map((known) => `${known}:${rest}`),
    });
  }
  const parts = standard === "ocf" ? rest.split(":") : [rest];
  if (parts.length > 2 || !parts.every((part) => pattern.test(part)))
    return err({ expected: "a resource agent such as ocf:heartbeat:IPaddr2", candidates: [] });
  const type = parts.at(-1)!;
  if (standard !== "ocf") return ok({ class: standard, type });
  return ok({ class: standard, provider: parts.at(-2) ?? providerOf(type), type });
}

/** @throws Refusal if `name` is not the name of an agent */
export function agentAttributes(name: string): AgentAttributes {
  const parsed = parseAgentName(name);
  if (parsed.ok) return parsed.value;
  return refuse("usage", `expected ${parsed.error.expected}, found "${name}"`);
}

export function providerOf(type: string): string {
  return PACEMAKER_AGENTS.has(type) ? "pacemaker" : "heartbeat";
}

/** Returns the attributes of a name that is written in full, as it is printed, or else null. */
export function parseFullAgentName(name: string): AgentAttributes | null {
  const parsed = parseAgentName(name);
  return parsed.ok && Object.values(parsed.value).join(":") === name ? parsed.value : null;
}
