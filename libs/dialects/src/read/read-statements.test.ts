import { emptyCib, serializeXml } from "@quorate/cib";
import { describe, expect, test } from "vitest";
import { changeConfiguration } from "@quorate/operations";
import { readArguments, readStatements } from "./read-statements.ts";

/** Applies the text and returns the last configuration element as XML, without generated ids. */
function xmlOf(text: string): string {
  const { statements, issues } = readStatements(text);
  expect(issues).toEqual([]);
  const changed = changeConfiguration(emptyCib().root, statements, "create");
  if (!changed.ok) throw new Error(JSON.stringify(changed.error.issues));
  const [configuration] = changed.value.children;
  const filled = (configuration?.children ?? []).filter(({ children }) => children.length > 0);
  const last = filled.at(-1)?.children.at(-1);
  return last === undefined
    ? ""
    : serializeXml(last).replace(
        / id="[^"]*-(?:instance_attributes|meta_attributes|utilization|rule|expression|duration|date_spec|set)[^"]*"/g,
        "",
      );
}

const AB = "primitive a Dummy\nprimitive b Dummy\nprimitive c Dummy\nprimitive d Dummy\n";

describe("statements translate to XML", () => {
  test.each([
    {
      name: "the provider defaults to heartbeat",
      text: "primitive a Dummy",
      want: `<primitive id="a" class="ocf" provider="heartbeat" type="Dummy"/>`,
    },
    {
      name: "the provider defaults to pacemaker for its own agents",
      text: "primitive a ping",
      want: `<primitive id="a" class="ocf" provider="pacemaker" type="ping"/>`,
    },
    {
      name: "two colons, as crm_mon prints them",
      text: "primitive a ocf::heartbeat:Dummy",
      want: `<primitive id="a" class="ocf" provider="heartbeat" type="Dummy"/>`,
    },
    {
      name: "a systemd unit with an instance",
      text: "primitive a systemd:postgresql@15-main",
      want: `<primitive id="a" class="systemd" type="postgresql@15-main"/>`,
    },
    {
      name: "a template, and pairs without params",
      text: "rsc_template t Dummy\nprimitive a @t state=1",
      want: `<primitive id="a" template="t"><instance_attributes><nvpair name="state" value="1"/></instance_attributes></primitive>`,
    },
    {
      name: "a positional interval and timeout",
      text: "primitive a Dummy op monitor 10s 20s",
      want: `<primitive id="a" class="ocf" provider="heartbeat" type="Dummy"><operations><op id="a-monitor-10s" name="monitor" interval="10s" timeout="20s"/></operations></primitive>`,
    },
    {
      name: "old-style underscores in operation options",
      text: "primitive a Dummy op stop on_fail=block",
      want: `<primitive id="a" class="ocf" provider="heartbeat" type="Dummy"><operations><op id="a-stop-0" name="stop" on-fail="block" interval="0"/></operations></primitive>`,
    },
    {
      name: "the monitor statement adds to a resource",
      text: "monitor a:Started 10s:20s\nprimitive a Dummy",
      want: `<primitive id="a" class="ocf" provider="heartbeat" type="Dummy"><operations><op id="a-monitor-10s" name="monitor" interval="10s" timeout="20s" role="Started"/></operations></primitive>`,
    },
    {
      name: "parameters that depend on a rule",
      text: "primitive a Dummy params 2: rule #uname eq n1 port=1 params 1: port=2",
      want: `<primitive id="a" class="ocf" provider="heartbeat" type="Dummy"><instance_attributes score="2"><rule score="INFINITY"><expression attribute="#uname" operation="eq" value="n1"/></rule><nvpair name="port" value="1"/></instance_attributes><instance_attributes score="1"><nvpair name="port" value="2"/></instance_attributes></primitive>`,
    },
    {
      name: "a group before its members",
      text: "group g a b\nprimitive b Dummy\nprimitive a Dummy",
      want: `<group id="g"><primitive id="a" class="ocf" provider="heartbeat" type="Dummy"/><primitive id="b" class="ocf" provider="heartbeat" type="Dummy"/></group>`,
    },
    {
      name: "a clone of a group",
      text: "clone c g meta interleave=true\ngroup g a\nprimitive a Dummy",
      want: `<clone id="c"><meta_attributes><nvpair name="interleave" value="true"/></meta_attributes><group id="g"><primitive id="a" class="ocf" provider="heartbeat" type="Dummy"/></group></clone>`,
    },
    {
      name: "a location with role and discovery",
      text: `${AB}location l a role=master resource-discovery=exclusive inf: n1`,
      want: `<rsc_location id="l" rsc="a" role="Master" resource-discovery="exclusive" score="INFINITY" node="n1"/>`,
    },
    {
      name: "a location for a pattern",
      text: "location l /web.*/ 100: n1",
      want: `<rsc_location id="l" rsc-pattern="web.*" score="100" node="n1"/>`,
    },
    {
      name: "a location for several resources",
      text: `${AB}location l {a b} 100: n1`,
      want: `<rsc_location id="l" score="100" node="n1"><resource_set><resource_ref id="a"/><resource_ref id="b"/></resource_set></rsc_location>`,
    },
    {
      name: "a rule with a date, and a score from a node attribute",
      text: `${AB}location l a rule $role=Promoted pingd: defined pingd and date in start=2030-01-01 months=2`,
      want: `<rsc_location id="l" rsc="a"><rule role="Promoted" score-attribute="pingd"><expression attribute="pingd" operation="defined"/><date_expression operation="in_range" start="2030-01-01"><duration months="2"/></date_expression></rule></rsc_location>`,
    },
    {
      name: "a comparison of numbers",
      text: `${AB}location l a rule -inf: mem number:lt 4 or date spec hours=9-16`,
      want: `<rsc_location id="l" rsc="a"><rule score="-INFINITY" boolean-op="or"><expression attribute="mem" operation="lt" value="4" type="number"/><date_expression operation="date_spec"><date_spec hours="9-16"/></date_expression></rule></rsc_location>`,
    },
    {
      name: "the old spelling of colocation, with roles in any case",
      text: `${AB}collocation c1 -inf: a:PROMOTED b`,
      want: `<rsc_colocation id="c1" score="-INFINITY" rsc="a" rsc-role="Promoted" with-rsc="b"/>`,
    },
    {
      name: "an order with its kind in lower case",
      text: `${AB}order o mandatory: a b symmetrical=no`,
      want: `<rsc_order id="o" kind="Mandatory" first="a" then="b" symmetrical="false"/>`,
    },
    {
      name: "three resources are a set",
      text: `${AB}order o Mandatory: a b c`,
      want: `<rsc_order id="o" kind="Mandatory"><resource_set><resource_ref id="a"/><resource_ref id="b"/><resource_ref id="c"/></resource_set></rsc_order>`,
    },
    {
      name: "parentheses make a set unordered, and brackets require only one member",
      text: `${AB}order o Serialize: a (b c) [ d:start ]`,
      want: `<rsc_order id="o" kind="Serialize"><resource_set><resource_ref id="a"/></resource_set><resource_set sequential="false"><resource_ref id="b"/><resource_ref id="c"/></resource_set><resource_set sequential="false" require-all="false" action="start"><resource_ref id="d"/></resource_set></rsc_order>`,
    },
    {
      name: "a ticket",
      text: `${AB}rsc_ticket t1 ticketA: a:Master loss-policy=fence`,
      want: `<rsc_ticket id="t1" ticket="ticketA" rsc="a" rsc-role="Master" loss-policy="fence"/>`,
    },
    {
      name: "a standby node with an explicit id",
      text: `node $id="1084" n1 attributes standby=on`,
      want: `<node id="1084" uname="n1"><instance_attributes><nvpair name="standby" value="on"/></instance_attributes></node>`,
    },
    {
      name: "a tag, with and without colon",
      text: `${AB}tag t: a b`,
      want: `<tag id="t"><obj_ref id="a"/><obj_ref id="b"/></tag>`,
    },
    {
      name: "fence devices for all nodes",
      text: "fencing_topology f1,f2 f3\nnode n1",
      want: `<fencing-level id="fencing-n1-2" target="n1" index="2" devices="f3"/>`,
    },
    {
      name: "raw XML",
      text: `xml <acl_target id="joe"> \\\n  <role id="admin"/> \\\n</acl_target>`,
      want: `<acl_target id="joe"><role id="admin"/></acl_target>`,
    },
  ])("$name", ({ text, want }) => expect(xmlOf(text)).toBe(want));

  test("`$id-ref` to a resource resolves to that resource's set", () => {
    expect(xmlOf("primitive a Dummy meta priority=1\nprimitive b Dummy meta $id-ref=a")).toContain(
      `<meta_attributes id-ref="a-meta_attributes"/>`,
    );
  });
});

describe("accepted line formats", () => {
  const want = `<primitive id="a" class="ocf" provider="heartbeat" type="Dummy"><instance_attributes><nvpair name="x" value="1 2"/></instance_attributes></primitive>`;
  test.each([
    ["single quotes", "primitive a Dummy params x='1 2'"],
    ["quotes around the whole pair", `primitive a Dummy params "x=1 2"`],
    ["a backslash before a space", "primitive a Dummy params x=1\\ 2"],
    ["a quoted value that continues on the next line", `primitive a Dummy params x="1\\\n 2"`],
    ["byte order mark, CRLF, tabs", `\u{FEFF}primitive a Dummy \\\r\n\tparams\tx="1 2"\r\n`],
    ["spaces after the backslash", `primitive a Dummy \\  \n  params x="1 2"`],
    [
      "a comment line and a trailing comment",
      `primitive a Dummy \\\n # which\n params x="1 2" # so`,
    ],
    ["the last line ends with a backslash", `primitive a Dummy params x="1 2" \\`],
    ["copied with the command", `sudo crm configure primitive a Dummy params x="1 2"`],
    ["copied with a here-document", `crm configure <<'EOF'\nprimitive a Dummy params x="1 2"\nEOF`],
    ["other letter case", `Primitive a Dummy PARAMS x="1 2"`],
  ])("%s", (_, text) => expect(xmlOf(text)).toBe(want));

  test("a backslash that escapes nothing is dropped with a warning, which hides the value", () => {
    const { issues } = readStatements(String.raw`primitive a Dummy params password=se\cret`);
    const message = "this backslash is dropped. To keep it, put the word in single quotes";
    expect(issues).toMatchObject([{ severity: "warning", place: { column: 37 }, message }]);
  });

  test("command arguments are not split again", () => {
    const args = ["primitive", "a", "Dummy", "params", `x=1 "2" \\ #3`];
    const [statement] = readArguments(args).statements;
    const element = statement?.kind === "define" ? statement.element : null;
    expect(element?.children[0]?.children[0]?.attributes["value"]).toBe(`1 "2" \\ #3`);
    expect(readArguments(["primitive a Dummy"]).statements).toHaveLength(1);
  });
});

describe("errors give the position, the expected token and a suggestion", () => {
  test.each([
    [
      "primitve a Dummy",
      `1:1: expected a statement such as primitive, group or location, found "primitve"; did you mean primitive?`,
    ],
    [
      "primitive a Dummy\n  params x=1",
      `2:3: expected a statement such as primitive, group or location, found "params"; to continue a statement, end the previous line with \\`,
    ],
    [
      "primitive a Dummy \\\nprimitive b Dummy",
      `2:1: expected NAME=VALUE or one of params, meta, utilization, operations, op, found "primitive"; the previous line ends with \\, so this line continues it`,
    ],
    [
      "primitive a Dummy parms x=1",
      `1:19: expected NAME=VALUE or one of params, meta, utilization, operations, op, found "parms"; did you mean params?`,
    ],
    ["primitive a Dummy params x = 1", "1:28: write x=1, without spaces around the ="],
    [
      "primitive a ofc:heartbeat:Dummy",
      `1:13: expected an agent class (ocf, stonith, systemd, service, lsb, heartbeat, upstart, nagios) before the first colon, found "ofc:heartbeat:Dummy"; did you mean ocf:heartbeat:Dummy?`,
    ],
    [
      "primitive a",
      "1:11: expected a resource agent such as ocf:heartbeat:IPaddr2, found the end of the statement",
    ],
    [
      "primitive a Dummy op monitr interval=1s",
      `1:22: expected an operation such as monitor, start or stop, found "monitr"; did you mean monitor?`,
    ],
    [
      `primitive a Dummy params x="1`,
      `1:28: unterminated quote: expected a closing " on this line`,
    ],
    [
      "primitive a Dummy params x=\u{201D}1\u{201D}",
      `1:28: \u{201D} is a typographic quote: write a plain " or '`,
    ],
    ["group g", "1:7: expected the id of a resource, found the end of the statement"],
    ["group g a a", "1:11: a is listed twice in g"],
    ["location l a inf n1", `1:14: expected a colon after the score, found "inf"`],
    [
      "location l a rol=Master inf: n1",
      `1:14: expected role=ROLE or resource-discovery=always|never|exclusive, found "rol=Master"; did you mean role=Master?`,
    ],
    [
      "location l a rule -inf: pingd le 0",
      `1:31: expected a comparison (lt, gt, lte, gte, eq, ne) after pingd, found "le"; did you mean lte?`,
    ],
    [
      "location l a rule a eq 1 and b eq 2 or c eq 3",
      `1:37: expected "and" (one rule cannot mix "and" and "or"; write two rules), found "or"`,
    ],
    ["colocation c a b", `1:14: expected a score such as inf: or -inf:, found "a"`],
    [
      "colocation c inf: a:Mster b",
      `1:19: expected one of Started, Stopped, Promoted, Unpromoted, Master, Slave after a:, found "Mster"; did you mean Master?`,
    ],
    [
      "colocation c inf: a",
      "1:19: expected RESOURCE[:ROLE] RESOURCE[:ROLE], found the end of the statement",
    ],
    [
      "order o Mandatry: a b",
      `1:9: expected Mandatory:, Optional:, Serialize: or a score, found "Mandatry:"; did you mean Mandatory:?`,
    ],
    ["order o inf: a ( b c", "1:16: the ( has no matching )"],
    ["order o inf: a ( b [ c ] )", "1:20: sets cannot be nested"],
    ["order o inf: a ( b ]", "1:20: expected ), found ]"],
    ["property stonith-enabled", `1:10: expected NAME=VALUE, found "stonith-enabled"`],
    [
      "alert a /x selct nodes",
      `1:12: expected one of attributes, meta, select, to, in this order, found "selct"; did you mean select?`,
    ],
    ["bundle b docker image=x", "1:1: bundle is supported only as XML: write xml <bundle ...>"],
    ["\nxml <primitive id=a/>", `2:16: not well-formed`],
    ["xml <cib/>", "1:1: expected one element with an id, such as <primitive id=...>, found <cib>"],
    ["clone c a", "1:9: c: there is no resource a: define it too"],
    ["primitive web Dummy\ngroup g wep", "2:9: g: there is no resource wep; did you mean web?"],
    ["primitive a Dummy\ngroup g a\ngroup h a", "3:9: a cannot be in both g and h"],
    ["clone c c", "1:7: c would contain itself"],
    ["primitive a Dummy\nprimitive a Dummy", "2:1: a is defined twice, first on line 1"],
  ])("%s", (text, want) => {
    const { statements, issues } = readStatements(text);
    const changed = changeConfiguration(emptyCib().root, statements, "create");
    const all = [...issues, ...(changed.ok ? [] : changed.error.issues)];
    const [first] = all.filter(({ severity }) => severity === "error");
    const reported = `${first?.place?.line}:${first?.place?.column}: ${first?.message}`;
    expect(reported.slice(0, want.length)).toBe(want);
  });

  test("each statement reports its first error", () => {
    const { issues } = readStatements("primitive a\ngroup\nlocation l a b\nprimitive b Dummy");
    expect(issues.map(({ place }) => place?.line)).toEqual([1, 2, 3]);
  });

  test("stops after twenty errors, and rejects a text of more than 6 MiB", () => {
    expect(readStatements("foo\n".repeat(1000)).issues).toHaveLength(20);
    const [issue] = readStatements("#".repeat(7_000_000)).issues;
    expect(issue?.message).toBe("the text has 7000000 characters; the limit is 6291456");
  });

  test("warns about a monitor that would never run", () => {
    const [issue] = readStatements("primitive a Dummy op monitor timeout=20s").issues;
    expect([issue?.severity, issue?.message]).toEqual([
      "warning",
      "a monitor without interval never runs: write interval=10s",
    ]);
  });
});
