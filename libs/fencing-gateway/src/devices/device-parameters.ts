/**
 * The valid parameter names of fence devices, used to detect typos. Source: Pacemaker Explained,
 * "Special Meta-Attributes for Fencing Resources"; the meta-data of `fence_apc`,
 * `fence_apc_snmp` and `fence_redfish`, whose parameters the built-in devices accept.
 */
import { CONFIRMATION_PARAMETER, CYCLE_PARAMETER, EFFECT_PARAMETER } from "./device-description.ts";
import { SBD_AGENTS, isSbd } from "./sbd-device.ts";

export interface DeviceParameter {
  readonly name: string;
  readonly required: boolean;
  readonly default: string | null;
  readonly deprecated: boolean;
  readonly obsoletes: string | null;
}

const ACTIONS = ["off", "on", "reboot", "list", "monitor", "status"] as const;

/**
 * Device parameters that Quorate itself interprets. The last four in the list are set by Quorate
 * when it calls an agent.
 */
const MANAGER_PARAMETERS: readonly string[] = [
  "pcmk_host_argument",
  "pcmk_host_map",
  "pcmk_host_list",
  "pcmk_host_check",
  "pcmk_action_limit",
  "pcmk_delay_base",
  "pcmk_delay_max",
  ...ACTIONS.flatMap((action) =>
    ["action", "timeout", "retries"].map((what) => `pcmk_${action}_${what}`),
  ),
  EFFECT_PARAMETER,
  CONFIRMATION_PARAMETER,
  CYCLE_PARAMETER,
  "stonith-timeout",
  "priority",
  "provides",
  "action",
  "nodename",
  "plug",
  "port",
];

/** Returns the parameters that are valid for every device, regardless of its agent's meta-data. */
export function managerParameters(): readonly DeviceParameter[] {
  return MANAGER_PARAMETERS.map(optional);
}

const COMMON = words(`
  command_prompt cmd_prompt identity_file inet4_only inet6_only ipport login passwd passwd_script
  password password_script secure ssh ssh_options switch username quiet verbose verbose_level debug
  debug_file version help plug_separator separator delay disable_timeout login_timeout power_timeout
  power_wait shell_timeout stonith_status_sleep retry_on`);
const SNMP = words(`
  community udpport snmp_version snmp_sec_level snmp_auth_prot snmp_priv_prot snmp_priv_passwd
  snmp_priv_passwd_script snmp_timeout snmp_retries snmpget_path snmpset_path snmpwalk_path`);
const SSH = words("hostkey ssh_path telnet_path");
const HYBRID = words("snmp_user snmp_pass ssh_user ssh_pass ssh_port");
const REDFISH = words(`
  ipport username login password passwd password_script passwd_script redfish_uri redfish-uri
  systems_uri systems-uri ssl ssl_secure ssl_insecure ssl_fingerprint port_as_ip delay power_wait
  quiet verbose verbose_level debug debug_file version help plug_separator disable_timeout
  login_timeout power_timeout shell_timeout stonith_status_sleep retry_on gnutlscli_path`);

/** The SBD driver reads `devices`, `sbd_device` and `delay`, and ignores the others. */
const SBD = words(`
  devices sbd_device method sbd_path crashdump timeout_bypass quiet verbose verbose_level debug
  debug_file plug_separator separator disable_timeout login_timeout power_timeout power_wait
  shell_timeout stonith_status_sleep retry_on delay`);

const BUILT_IN: ReadonlyMap<string, readonly string[]> = new Map([
  ["apc-pdu-snmp", [...COMMON, ...SNMP]],
  ["apc-pdu-ssh", [...COMMON, ...SSH, ...HYBRID]],
  ["apc-pdu-hybrid", [...COMMON, ...SNMP, ...SSH, ...HYBRID]],
  ["baytech-rpc", [...COMMON, ...SSH, ...HYBRID]],
  ["redfish", REDFISH],
]);

/** Device types that the fencing-gateway drives directly, without an external agent. */
export const BUILT_IN_DEVICES: readonly string[] = [...BUILT_IN.keys(), ...SBD_AGENTS];

/** Returns null if the device type is not built into the fencing-gateway. */
export function builtInDeviceParameters(agent: string): readonly DeviceParameter[] | null {
  if (isSbd({ agent })) return SBD.map(optional);
  const names = BUILT_IN.get(agent);
  if (names === undefined) return null;
  // With `port_as_ip`, the plug is the address
  const address = {
    ...optional("ip"),
    required: !names.includes("port_as_ip"),
    obsoletes: "ipaddr",
  };
  return [address, { ...optional("ipaddr"), deprecated: true }, ...names.map(optional)];
}

function optional(name: string): DeviceParameter {
  return { name, required: false, default: null, deprecated: false, obsoletes: null };
}

function words(text: string): readonly string[] {
  return text.trim().split(/\s+/);
}
