/**
 * Builds the environment for an OCF agent from scratch, so that the executor's own environment
 * never reaches it. Source: OCF Resource Agent API 1.1, "Parameters". The `HA_*` and `CRM_meta_*`
 * names are those that the common OCF shell functions read.
 *
 * HA_LOGFACILITY and HA_LOGFILE are left unset, as with Pacemaker's `logfacility=none`. The agents'
 * `ocf_log` then writes to stderr, which the executor logs with secrets masked, with or without
 * syslog.
 */

import { EXIT_REASON_PREFIX } from "./agent-stderr.ts";

/** The parts of an operation that are passed to its agent. */
export interface AgentCall {
  readonly resource: string;
  readonly agent: { readonly provider: string | null; readonly type: string };
  readonly task: string;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  /** Passed as OCF_RESKEY_<name>. */
  readonly parameters: Readonly<Record<string, string>>;
  /** Passed as OCF_RESKEY_CRM_meta_<name>, with `-` replaced by `_`. */
  readonly meta: Readonly<Record<string, string>>;
}

/** Facts about the node that are passed to the agent. */
export interface AgentHost {
  readonly node: string;
  /** OCF_ROOT: the directory that contains `resource.d` and `lib`. */
  readonly ocfRoot: string;
  /**
   * HA_RSCTMP: the directory for agent state that a reboot must clear. Each node has its own,
   * because nodes may share a file system.
   */
  readonly stateDirectory: string;
  /**
   * HA_SBIN_DIR: the directory of `crm_attribute` and similar tools. If absent, agents use their
   * own default.
   */
  readonly sbinDirectory?: string;
}

/**
 * Carries the meta attribute `watch` to a recurring monitor, unless it is true: "false", or the
 * path of a pid file. Only parameters are in the monitor's digest, whose change replaces it.
 */
export const WATCH_PARAMETER = "quorate_watch";

export const AGENT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/**
 * The Pacemaker feature set that agents may assume, unless the resource has a `crm_feature_set`
 * parameter.
 */
const CRM_FEATURE_SET = "3.16.2";

/** The meta-attributes of an operation that Pacemaker does not show to the agent. */
const FOR_CLUSTER: ReadonlySet<string> = new Set(["op_target_rc", "shutdown_lock"]);

export function operationEnvironment(call: AgentCall, host: AgentHost): Record<string, string> {
  const environment: Record<string, string> = {
    PATH: AGENT_PATH,
    LC_ALL: "C",
    OCF_RA_VERSION_MAJOR: "1",
    OCF_RA_VERSION_MINOR: "1",
    OCF_ROOT: host.ocfRoot,
    OCF_RESOURCE_INSTANCE: call.resource,
    OCF_RESOURCE_TYPE: call.agent.type,
    OCF_EXIT_REASON_PREFIX: EXIT_REASON_PREFIX,
    OCF_OUTPUT_FORMAT: "text",
    OCF_CHECK_LEVEL: call.parameters["OCF_CHECK_LEVEL"] ?? "0",
    HA_RSCTMP: host.stateDirectory,
    OCF_RESKEY_crm_feature_set: CRM_FEATURE_SET,
  };
  if (call.agent.provider !== null) environment["OCF_RESOURCE_PROVIDER"] = call.agent.provider;
  if (host.sbinDirectory !== undefined) environment["HA_SBIN_DIR"] = host.sbinDirectory;
  const meta = {
    ...call.meta,
    name: call.task,
    interval: String(call.intervalMs),
    timeout: String(call.timeoutMs),
    on_node: host.node,
  };
  for (const [name, value] of Object.entries(meta).filter(([one]) => !FOR_CLUSTER.has(one)))
    put(environment, `OCF_RESKEY_CRM_meta_${name.replaceAll("-", "_")}`, value);
  for (const [name, value] of Object.entries(call.parameters))
    put(environment, `OCF_RESKEY_${name}`, value);
  return environment;
}

/**
 * Adds a variable to the environment. Skips a variable with `=` in its name or a NUL anywhere,
 * because the kernel would truncate or misread such a variable.
 */
function put(environment: Record<string, string>, name: string, value: string): void {
  if (!name.includes("=") && !`${name}${value}`.includes("\0")) environment[name] = value;
}
