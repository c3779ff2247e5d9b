/** Compares `quorate simulate` with Debian's crm_simulate on the same documents and options. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type XmlElement, child, children, parseXml } from "@quorate/cib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { runCli } from "../run-cli.ts";

const crmSimulate = await findDebianProgram(
  { package: "pacemaker-cli-utils", name: "crm_simulate" },
  [],
);
const schemas = join(dirname(crmSimulate ?? ""), "../usr/share/pacemaker");
const WHEN = "2026-01-01 00:00:00Z";

const primitive = (id: string, more = ""): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy">${more}<operations><op id="${id}-monitor" name="monitor" interval="10s"/></operations></primitive>`;

/** Builds a CIB with three online nodes and a fence device. */
function document(resources: string, constraints: string): string {
  return `<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1">
    <configuration><crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="o" name="stonith-enabled" value="true"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"><utilization id="u3"><nvpair id="u3c" name="cpu" value="2"/></utilization></node></nodes>
    <resources>${resources}<primitive id="pdu" class="stonith" type="fence_apc"/></resources><constraints>${constraints}</constraints></configuration>
    <status>${[1, 2, 3].map((id) => `<node_state id="${id}" uname="n${id}" in_ccm="true" crmd="online" join="member" expected="member"/>`).join("")}</status></cib>`;
}

const DOCUMENTS: Readonly<Record<string, string>> = {
  group: document(
    `<group id="g">${primitive("a")}${primitive("b")}</group>${primitive("c")}`,
    '<rsc_location id="l" rsc="g" node="n2" score="100"/>',
  ),
  clone: document(
    `<clone id="k">${primitive("d")}</clone>${primitive("e")}`,
    '<rsc_order id="o1" first="k" then="e"/><rsc_colocation id="c1" rsc="e" with-rsc="k" score="INFINITY"/>',
  ),
  ticket: document(primitive("f"), '<rsc_ticket id="t" rsc="f" ticket="site" loss-policy="stop"/>'),
};

let directory: string;
let out: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-peer-"));
  for (const [name, text] of Object.entries(DOCUMENTS))
    writeFileSync(join(directory, `${name}.xml`), text);
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function ours(args: readonly string[]): Promise<number> {
  out = "";
  const environment = fakeCliEnvironment({
    cwd: directory,
    user: "root@n1",
    write: (text) => void (out += text),
    wallMs: () => Date.parse(WHEN),
  });
  return runCli(["simulate", ...args], environment, "1.2.3");
}

function theirs(args: readonly string[]): string {
  return execFileSync(crmSimulate ?? "", args, {
    cwd: directory,
    env: { ...process.env, PCMK_schema_directory: schemas, CIB_shadow_dir: directory },
    encoding: "utf8",
    stdio: ["ignore", "pipe", "ignore"],
  });
}

/**
 * Starts all resources with Pacemaker's crm_simulate, so that the tests also cover operation
 * history that Pacemaker wrote.
 */
function settle(name: string, grants: readonly string[]): void {
  for (let step = 0; step < 3; step += 1) {
    theirs(["-x", `${name}.xml`, "-S", "-t", WHEN, ...grants, "-O", `${name}.next.xml`]);
    writeFileSync(
      join(directory, `${name}.xml`),
      readFileSync(join(directory, `${name}.next.xml`)),
    );
  }
}

interface Synapse {
  readonly attributes: Readonly<Record<string, string>>;
  readonly primitive: Readonly<Record<string, string>> | null;
  readonly downed: readonly string[];
  readonly priority: string;
  readonly inputs: readonly string[];
}

/**
 * Reads a transition graph, and indexes its `synapse` elements by action kind, key and node. Action
 * ids cannot be used, because the two tools number actions differently.
 */
function readGraph(file: string): Map<string, Synapse> {
  const parsed = parseXml(readFileSync(join(directory, file), "utf8"));
  if (!parsed.ok) throw new Error(`${file} is not well-formed`);
  const nameOf = ({ name, attributes }: XmlElement): string =>
    [
      name,
      attributes["operation"],
      attributes["operation_key"],
      attributes["on_node"],
      attributes["on_node_uuid"],
    ].join(" ");
  return new Map(
    children(parsed.value, "synapse").map((synapse) => {
      const [action] = child(synapse, "action_set")?.children ?? [];
      if (action === undefined) throw new Error("a synapse without an action");
      const inputs = (child(synapse, "inputs")?.children ?? []).flatMap((trigger) =>
        trigger.children.map(nameOf),
      );
      const downed = (child(action, "downed")?.children ?? []).map(
        (node) => node.attributes["id"] ?? "",
      );
      return [
        nameOf(action),
        {
          attributes: sorted(child(action, "attributes")?.attributes ?? {}),
          primitive: child(action, "primitive")?.attributes ?? null,
          downed,
          priority: action.name === "pseudo_event" ? "" : (synapse.attributes["priority"] ?? "0"),
          inputs: inputs.sort(),
        },
      ];
    }),
  );
}

/**
 * The attributes that the comparison ignores. The first is a marker for Pacemaker's executor. The
 * second is the operation name, which crm_simulate omits if the operation is not configured.
 */
const UNCOMPARED: ReadonlySet<string> = new Set(["CRM_meta_probe_complete", "CRM_meta_name"]);

function sorted(attributes: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(attributes)
      .filter(([name]) => !UNCOMPARED.has(name))
      .toSorted(([a], [b]) => (a < b ? -1 : 1)),
  );
}

/**
 * Returns the sorted lines of one output section. The reason given for each action is removed,
 * because the two tools word it differently.
 */
function sectionOf(text: string, title: string): string[] {
  const lines = text.split("\n");
  const from = lines.findIndex((line) => line.startsWith(title));
  const to = lines.findIndex((line, at) => at > from && line === "");
  return (from < 0 ? [] : lines.slice(from + 1, to < 0 ? undefined : to))
    .filter((line) => line.startsWith("  * "))
    .map((line) => line.replace(/ {2}(due to|blocked).*$/, "").replaceAll(/ +/g, " "))
    // Ignore `clear_failcount` actions. crm_simulate records an injected failure without a
    // digest, so it treats the operation's definition as changed and clears the failure at once
    .filter((line) => !line.includes("clear_failcount"))
    .sort();
}

// Skipped without programs from Debian's archive
describe.runIf(crmSimulate !== null)("matches crm_simulate", () => {
  beforeAll(() => {
    settle("group", []);
    settle("clone", []);
    settle("ticket", ["-g", "site"]);
  });

  const questions: [string, readonly string[]][] = [
    ["group", ["-f", "n2"]],
    ["group", ["-d", "n2"]],
    ["group", ["-i", "a_monitor_10000@n2=7"]],
    ["group", ["-i", "b_stop_0@n2=1"]],
    ["group", ["-q", "0", "-u", "n1"]],
    ["clone", ["-f", "n1"]],
    ["clone", ["-d", "n3"]],
    ["clone", ["-d", "n3", "-u", "n3"]],
    ["ticket", ["-r", "site"]],
    ["ticket", ["-b", "site", "-d", "n1"]],
    // Nodes that are not in the document
    ["group", ["-u", "n9"]],
    ["clone", ["-u", "n8", "-f", "n9"]],
    ["clone", ["-u", "n8", "-d", "n9"]],
  ];

  test.each(questions)("the graph of %s, %s", async (name, question) => {
    theirs(["-x", `${name}.xml`, "-R", "-t", WHEN, ...question, "-G", "theirs.xml"]);
    expect(await ours(["-x", `${name}.xml`, "-R", "-t", WHEN, ...question, "-G", "ours.xml"])).toBe(
      0,
    );
    const [want, got] = [readGraph("theirs.xml"), readGraph("ours.xml")];
    for (const action of want.keys()) if (action.includes("clear_failcount")) want.delete(action); // see sectionOf
    expect([...got.keys()].sort()).toStrictEqual([...want.keys()].sort());
    for (const [action, synapse] of want) expect(got.get(action), action).toStrictEqual(synapse);
  });

  test.each(questions)("summary and modifications of %s, %s", async (name, question) => {
    const want = theirs(["-x", `${name}.xml`, "-S", "-t", WHEN, ...question]);
    await ours(["-x", `${name}.xml`, "-S", "-t", WHEN, ...question]);
    expect(sectionOf(out, "Transition Summary")).toStrictEqual(
      sectionOf(want, "Transition Summary"),
    );
    const asked = sectionOf(want, "Performing Requested Modifications")
      .filter((line) => !line.includes("attribute"))
      .map((line) => line.replace("quorum: 0", "quorum: no"));
    expect(
      sectionOf(out, "Performing Requested Modifications").filter(
        (line) => !line.includes("attribute"),
      ),
    ).toStrictEqual(asked);
    expect(sectionOf(out, "Executing Cluster Transition")).toStrictEqual(
      sectionOf(want, "Executing Cluster Transition"),
    );
  });

  // crm_simulate adds 1 to the fail count for a failed start. A real cluster does so only with
  // `start-failure-is-fatal=false`, so the test sets that option
  test("an operation that fails leaves the same state behind", async () => {
    const option =
      '<nvpair id="o-s" name="start-failure-is-fatal" value="false"/></cluster_property_set>';
    writeFileSync(
      join(directory, "retry.xml"),
      readFileSync(join(directory, "group.xml"), "utf8").replace("</cluster_property_set>", option),
    );
    const question = ["-x", "retry.xml", "-S", "-t", WHEN, "-f", "n2", "-F", "b_start_0@n1=1"];
    theirs([...question, "-O", "theirs-after.xml"]);
    await ours([...question, "-O", "ours-after.xml"]);
    const [want, got] = [
      theirs(["-x", "theirs-after.xml", "-S", "-t", WHEN]),
      theirs(["-x", "ours-after.xml", "-S", "-t", WHEN]),
    ];
    expect(sectionOf(got, "Transition Summary")).toStrictEqual(
      sectionOf(want, "Transition Summary"),
    );
    expect(sectionOf(want, "Transition Summary").join()).toContain("Recover b");
  });

  test("actions as XML", async () => {
    const question = ["-x", "group.xml", "-S", "-t", WHEN, "-f", "n2", "--output-as=xml"];
    const actionsOf = (text: string): unknown[] => {
      const parsed = parseXml(text);
      if (!parsed.ok) throw new Error("not well-formed");
      return ["actions", "modifications", "transition"]
        .flatMap((part) =>
          (child(parsed.value, part)?.children ?? []).map(({ name, attributes }) =>
            JSON.stringify({ name, ...attributes, reason: "" }),
          ),
        )
        .sort();
    };
    const want = theirs(question);
    await ours(question);
    expect(actionsOf(out)).toStrictEqual(actionsOf(want));
  });
});
