/** For each tool call: its setup commands, and the exit code and output that callers rely on. */

export interface Answer {
  readonly before: readonly string[];
  /**
   * The expected exit code. Null accepts any code, for tools that report problems or differences
   * through their exit code.
   */
  readonly code: number | null;
  readonly output: RegExp;
  readonly env: Readonly<Record<string, string>>;
}

const CREATE = "cibadmin -C -o constraints -X XML";
const REMOVE = "cibadmin -D -X XML";
const CLEAR = "crm_resource --clear --resource ID";
const WAIT = "crm_resource --wait";
/**
 * A command that removes the resource's utilization, because no node has enough capacity for that
 * utilization.
 */
const NEEDS_NOTHING = "crm_resource --utilization --resource ID --delete-parameter NAME";
const COPY = "crm_shadow -b -c NAME --force";
const UNSAFE = 107;

/** The expected results, by pattern of the command line. The first matching pattern applies. */
const ANSWERS: readonly (readonly [RegExp, Partial<Answer>])[] = [
  [/^cibadmin .*(?:--create|-C) /, { before: [REMOVE] }],
  [/^cibadmin .*(?:-D|--delete-all|--replace -o constraints) /, { before: [REMOVE, CREATE] }],
  [/^cibadmin .*--replace/, {}],
  [/^cibadmin .*--xpath/, { output: /^<primitive id="thing"/ }],
  [/^cibadmin .*--scope=SECTION/, { output: /^<resources>/ }],
  [/^cibadmin .*--scope crm_config/, { output: /^<crm_config>/ }],
  [/^cibadmin .*-o nodes/, { output: /^<nodes>\n +<node id="\w+" uname="node1"/ }],
  [/^cibadmin -!/, { output: /^Pacemaker 2\.\d+\.\d+ \(Build: [^)]+\): \w+/ }],
  [/^cibadmin .*(?:-Q|-Ql|--query)\b/, { output: /^<cib [^>]*have-quorum="1"/ }],
  [/^crm_failcount -G/, { output: /^scope=status {2}name=fail-count-thing value=0\n$/ }],
  [/^crm_mon .*(?:--help)/, { output: /--output-as=/ }],
  [
    /^crm_mon .*(?:xml|X)/,
    { output: /<nodes>\n +<node name="node1" id="\w+" online="true"[^]*<resource id="thing"/ },
  ],
  [/^crm_mon -1 -s$/, { code: null, output: /^CLUSTER (?:OK|WARN): / }],
  [/^crm_mon .*--include/, { output: /^Full List of Resources:\n/ }],
  [/^crm_mon .*-b/, { output: /\(ocf:test:Thing\)/ }],
  [/^crm_mon /, { output: /thing\t\(ocf:test:Thing\):\t / }],
  [/^crm_node (?:-l -p|-p|--partition)$/, { output: /^node1(?: node\d)+ ?\n$/ }],
  [/^crm_node (?:-l|--list)$/, { output: /^\d+ node1 member\n\d+ node2 \w+\n\d+ node3 \w+\n$/ }],
  [/^crm_node (?:-n|--name)$/, { output: /^node1\n$/ }],
  [/^crm_node -i$/, { output: /^[1-9]\d*\n$/ }],
  [/^crm_node (?:-q|--quorum)/, { output: /^1\n$/ }],
  [/^crm_resource .*(?:--move|--ban) --resource ID$/, { before: [NEEDS_NOTHING, CLEAR, WAIT] }],
  [/^crm_resource .*(?:--move|--ban|-B) /, { before: [CLEAR] }],
  [/^crm_resource .*--help/, { output: /--expired/ }],
  [/^crm_resource .*--list$/, { output: /thing\t\(ocf:test:Thing\):\t / }],
  [
    /^crm_resource (?:--list-operations|-O)/,
    {
      before: [NEEDS_NOTHING, CLEAR, WAIT],
      output: /^\w+\t\(\w+:.*_\d+ \(node=node\d, call=\d+, rc=\d+, .*\): \w+\n/,
    },
  ],
  [
    /^crm_resource .*(?:--locate|-W)/,
    { before: [NEEDS_NOTHING, CLEAR, WAIT], output: /^resource thing is running on: node\d ?\n$/ },
  ],
  [/^crm_resource .*--query-xml/, { output: /<primitive id="thing"/ }],
  [/^crm_resource --list-standards/, { output: /^ocf\n/ }],
  [/^crm_resource --list-agents/, { output: /^Thing\n$/ }],
  [/^crm_resource --list-ocf/, { output: /^test$/m }],
  [/^crm_resource --show-metadata/, { output: /^<resource-agent name="Thing">/ }],
  [/^crm_resource --validate/, { output: /<agent-status code="0"/ }],
  [/^stonith_admin --validate/, { output: /<validate agent="apc-pdu-snmp" valid="true">/ }],
  [/^crm_rule /, { code: 105, output: /^Rule thing does not exist\n$/ }],
  [/^crm_shadow -b -[ce] NAME$/, { before: [COPY, "crm_shadow -b -D NAME --force"] }],
  [/^crm_shadow -b -[CDr] /, { before: [COPY] }],
  [/^crm_shadow -b -d/, { before: [COPY], code: null, env: { CIB_shadow: "tried" } }],
  [/^crm_simulate .*(?:-Ls|-sUL)/, { output: /\nTransition Summary:\n/ }],
  [/^crmadmin -D/, { output: /^Designated Controller is: node\d\n$/ }],
  [/^crmadmin .*-S/, { output: /^Controller on node1 in state S_\w+: ok\n$/ }],
  [/^pacemakerd/, { output: /^Pacemaker 2\.1\.\d+\n/ }],
  [/^stonith_admin -L/, { output: /\d+ fence devices? found\n$/ }],
  // These calls remove a node from the cluster, so they run last, when the node to remove is off
  [/^crm_node .*--remove/, {}],
  [/^crm_node .*-R/, { code: UNSAFE }],
];

/** Returns the command that sets the parameter that a call reads. */
function settingOf(call: string): readonly string[] {
  if (!/^crm_resource .*(?:-g|--get-parameter) /.test(call)) return [];
  return [`crm_resource --resource ID ${kindOf(call)}-p NAME -v VALUE`];
}

function kindOf(call: string): string {
  if (/--meta/.test(call)) return "--meta ";
  return /--utilization|-z /.test(call) ? "--utilization " : "";
}

export function answerTo(call: string): Answer {
  const before = settingOf(call);
  if (before.length > 0) return { before, code: 0, output: /^5\n$/, env: {} };
  const [, found = {}] = ANSWERS.find(([pattern]) => pattern.test(call)) ?? [];
  return { before: [], code: 0, output: /^/, env: {}, ...found };
}
