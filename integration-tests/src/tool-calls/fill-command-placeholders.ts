/**
 * Expands a command line from the list of Pacemaker tool calls, replacing its upper-case
 * placeholders with real values.
 */

const WORDS: Readonly<Record<string, string>> = {
  DURATION: "PT1H",
  HOST: "node3",
  ID: "thing",
  NODE: "node1",
  PATTERN: "^tried$",
  RESOURCE: "db",
  SCORE: "5",
  SECONDS: "10",
  SECTION: "resources",
  TAG: "test",
  TIME: "10s",
  TIMESPEC: "10s",
  VALUE: "5",
};
/** An agent that only the test cluster has, named in each way that crm_resource knows. */
const AGENT: Readonly<Record<string, string>> = {
  AGENT: "Thing",
  CLASS: "ocf",
  PARAM: "colour=red",
  PROVIDER: "test",
  SPEC: "ocf:test:Thing",
  STD: "ocf:test",
};
const CONSTRAINT = '<rsc_location id="tried" rsc="thing" node="node3" score="-INFINITY"/>';
/** Options whose FILE argument is an output file. */
const SAVED: ReadonlySet<string> = new Set(["-D", "-I", "--save-output", "--save-graph"]);

export function expandCall(
  call: string,
  own: Readonly<Record<string, string>> = {},
): readonly string[] {
  const [tool = "", ...words] = call.split(" ");
  const known = { ...WORDS, ...wordsOf(tool, words), ...own };
  const filled = words.map((word, at) => {
    const [, option = "", capitals = ""] = /^(--[\w-]+=)?([A-Z]+)(?::[A-Z]+)?$/.exec(word) ?? [];
    if (capitals === "FILE") return SAVED.has(words[at - 1] ?? "") ? "saved" : "cib.xml";
    return capitals in known ? option + known[capitals as keyof typeof known] : word;
  });
  return [tool, ...filled];
}

function wordsOf(tool: string, words: readonly string[]): Readonly<Record<string, string>> {
  if (tool === "crm_resource") {
    const isPromoted = words.includes("--master");
    return { ...AGENT, NAME: "priority", ...(isPromoted ? { ID: "db-clone" } : {}) };
  }
  if (tool === "stonith_admin") return { AGENT: "apc-pdu-snmp", PARAM: "ip=127.0.0.1" };
  if (tool !== "cibadmin")
    return { NAME: "tried", ...(tool === "crm_attribute" ? { ID: "tried-set" } : {}) };
  const isRemoval = words.some((word) => /^(?:-D|--delete-all)$/.test(word));
  const path = isRemoval ? "//rsc_location[@id='tried']" : "//primitive[@id='thing']";
  const parts: Readonly<Record<string, string>> = {
    nodes: '<node uname="node9"/>',
    status: '<node_state uname="node9"/>',
  };
  const part = words[words.indexOf("-o") + 1] ?? "";
  return { PATH: path, XML: parts[part] ?? CONSTRAINT };
}
