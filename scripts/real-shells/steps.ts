/** The commands that are tried, in order. */

export interface Step {
  readonly command: string;
  /** Must match standard output and error. */
  readonly output?: RegExp;
  /** Must match the CIB afterwards. */
  readonly stored?: RegExp;
  /** True if the command must fail. */
  readonly isRefused?: boolean;
  /** For a command that fails although it works with Pacemaker: what to use instead. */
  readonly instead?: string;
}

function pair(name: string, value: string): RegExp {
  return new RegExp(`<nvpair(?=[^>]* name="${name}")(?=[^>]* value="${value}")`);
}

function without(text: string): RegExp {
  return new RegExp(`^<cib(?![^]*${text})`);
}

function missing(command: string, output: RegExp, instead: string): Step {
  return { command, output, instead, isRefused: true };
}

/** These need no cluster. `stored` refers to draft.xml. */
export const FILE_STEPS: readonly Step[] = [
  { command: "pcs resource agents ocf:pacemaker", output: /^Stateful$/m },
  { command: "pcs stonith describe apc-pdu-snmp", output: /community[^]*pcmk_host_map/ },
  {
    command: "pcs -f draft.xml property set pause-tolerance=2s",
    stored: pair("pause-tolerance", "2s"),
  },
  {
    command: "pcs -f draft.xml property set no-quorum-policy=maybe",
    isRefused: true,
    output: /'freeze'/,
  },
  {
    command: "pcs -f draft.xml resource create b ocf:pacemaker:Stateful promotable",
    stored: /<clone id="b-clone"/,
  },
  {
    command: "pcs -f draft.xml resource create ip IPaddr2 ip=nonsense --agent-validation",
    isRefused: true,
    output: /Validation result from agent[^]*nonsense/,
  },
  {
    command:
      "pcs -f draft.xml stonith create pdu apc-pdu-snmp ip=127.0.0.1 community=x --agent-validation",
    stored: /type="apc-pdu-snmp"/,
  },
  {
    command: "pcs -f draft.xml constraint location b-clone rule score=5 'date lt 2020-01-01'",
    stored: /<date_expression /,
  },
  { command: "pcs -f draft.xml constraint config --all", output: /\(expired\)/ },
  {
    command: "pcs -f draft.xml resource create a ocf:pacemaker:Dummy",
    stored: /<primitive [^>]*id="a"/,
  },
  { command: "pcs -f draft.xml constraint order promote b-clone then a", stored: /<rsc_order / },
  { command: "pcs -f draft.xml resource delete a", stored: without("<rsc_order ") },
  { command: "pcs -f draft.xml node standby n1", stored: pair("standby", "on") },
  {
    command: "CIB_file=draft.xml crm node online n1",
    stored: without('name="standby" value="on"'),
  },
  {
    command: "crm configure show",
    isRefused: true,
    output: /^(?![^]*stale)[^]*loading the CIB file[^]*QUORATE_DISCONNECTED/,
  },
  { command: "crm ra info systemd:nginx", output: /through the init system/ },
  {
    command: "CIB_file=/var/lib/pacemaker/cib/cib.xml crm configure show",
    output: /primitive stale/,
  },
];

/** These run on a cluster of the node n1. `stored` refers to its CIB. */
export const LIVE_STEPS: readonly Step[] = [
  { command: "pcs property set stonith-enabled=false", stored: pair("stonith-enabled", "false") },
  {
    command: "pcs resource create a ocf:heartbeat:Dummy --agent-validation",
    stored: /<op [^>]*id="a-monitor/,
  },
  {
    command: "pcs stonith create toy fence_toy ip=x pcmk_host_list=n1",
    stored: /type="fence_toy"/,
  },
  { command: "pcs resource status", output: /a\t\(ocf:heartbeat:Dummy\):\t Started n1/ },
  { command: "crm configure property batch-limit=7", stored: pair("batch-limit", "7") },
  {
    command: "crm configure primitive c ocf:heartbeat:Dummy op monitor interval=10s",
    stored: /<primitive id="c"/,
  },
  {
    command: "crm configure primitive toy2 stonith:fence_toy params ip=y pcmk_host_list=n1",
    stored: /<primitive id="toy2"/,
  },
  {
    command: "printf 'show\\norder later Mandatory: a c\\ncommit\\n' | crm configure",
    stored: /<rsc_order id="later"/,
  },
  { command: "crm configure show", output: /^(?![^]*stale)[^]*primitive c Dummy/ },
  { command: "crm status", output: /c\t\(ocf:heartbeat:Dummy\):\t Started n1/ },
  {
    command: "pcs resource disable c --simulate",
    output: /Stop +c/,
    stored: without('value="Stopped"'),
  },
  { command: "pcs resource disable c --wait=30", stored: pair("target-role", "Stopped") },
  { command: "crm configure delete c", stored: without('<primitive id="c"') },
  { command: "pcs resource cleanup a", output: /Cleaned up a/ },
  missing("pcs resource restart a", /--restart is not supported/, "`quorate crm resource restart`"),
  { command: "pcs status", output: /Online: \[ n1 \]/ },
  { command: "crm resource stop a", stored: pair("target-role", "Stopped") },
];

/** Repeats a command until its output has the text. */
function until(command: string, text: string): Step {
  const loop = `for i in $(seq 45); do ${command} | grep '${text}' && exit; sleep 1; done`;
  return { command: `${loop}; ${command}; exit 1` };
}

/** These follow the live steps: a daemon of the real Pacemaker starts beside Quorate. */
export const BESIDE_PACEMAKER: readonly Step[] = [
  { command: "/opt/pacemaker/pacemaker-execd >/dev/null 2>&1 & echo $! >execd.pid; sleep 2" },
  { command: "quorate configure primitive e ocf:heartbeat:Dummy" },
  until("crm_mon -1", "agent not run.*Pacemaker is running"),
  { command: "test ! -e /run/quorate/agents/Dummy-e.state" },
  until("quorate status -1", "n1: Pacemaker is running"),
  { command: "kill -KILL $(cat execd.pid) && quorate resource cleanup e" },
  until("crm_resource -W -r e", "is running on"),
];
