import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { parseCib } from "../cib.ts";
import { CONFIGURATION_SCHEMA } from "../schema/schema-configuration.ts";
import { WORDS } from "../schema/schema-notation.ts";
import { STATUS_SCHEMA } from "../schema/schema-status.ts";
import { descendants } from "../xml/element.ts";
import { parseXml } from "../xml/parse-xml.ts";
import { checkCib } from "./check-cib.ts";
import type { CheckOptions } from "./check-cib.ts";
import { checkValue } from "./check-values.ts";
import { ISSUES_MAX } from "./issue-list.ts";

const COMPLETE = readFileSync(new URL("../../testdata/complete.xml", import.meta.url), "utf8");

/** Checks the document and formats each issue as `severity path: message`. */
function issues(text: string, options: CheckOptions = {}): string[] {
  const parsed = parseXml(text);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return checkCib(parsed.value, options).map(
    (issue) => `${issue.severity} ${issue.path}: ${issue.message}`,
  );
}

/** Builds a valid document with the given section contents. */
function cib(sections: {
  config?: string;
  nodes?: string;
  resources?: string;
  constraints?: string;
  rest?: string;
  status?: string;
}): string {
  const {
    config = "",
    nodes = "",
    resources = "",
    constraints = "",
    rest = "",
    status = "",
  } = sections;
  return `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="0" num_updates="0"><configuration><crm_config>${config}</crm_config><nodes>${nodes}</nodes>
    <resources>${resources}</resources><constraints>${constraints}</constraints>${rest}</configuration><status>${status}</status></cib>`;
}

/** A small valid primitive. */
function dummy(id: string, inside = ""): string {
  return `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy">${inside}</primitive>`;
}

describe("a document with every element of the schema", () => {
  test("has no issue", () => expect(issues(COMPLETE, { unknownNames: "error" })).toEqual([]));

  test("contains every element of the schema", () => {
    const parsed = parseXml(COMPLETE);
    const found = new Set(
      parsed.ok ? [...descendants(parsed.value)].map((element) => element.name) : [],
    );
    expect(
      [...CONFIGURATION_SCHEMA.keys(), ...STATUS_SCHEMA.keys()].filter((name) => !found.has(name)),
    ).toEqual([]);
  });

  // A missing required attribute or an unknown attribute must be detected on every element.
  test("is rejected if any required attribute is removed or an unknown one is added", () => {
    const parsed = parseXml(COMPLETE);
    if (!parsed.ok) throw new Error("testdata");
    for (const element of descendants(parsed.value)) {
      if (element.place === null || STATUS_SCHEMA.has(element.name)) continue;
      const lines = COMPLETE.split("\n");
      const { line, column } = element.place;
      const start = (lines[line - 1] ?? "").slice(0, column);
      const tag = (lines[line - 1] ?? "").slice(column);
      const edit = (changed: string): string => lines.with(line - 1, start + changed).join("\n");
      expect(
        issues(edit(tag.replace(element.name, `${element.name} strange="1"`))).filter((issue) =>
          issue.startsWith("error"),
        )[0],
      ).toContain("unknown attribute strange");
      for (const [name, { required }] of CONFIGURATION_SCHEMA.get(element.name)?.attributes ?? []) {
        if (required)
          expect(issues(edit(tag.replace(new RegExp(` ${name}="[^"]*"`), "")))).toContainEqual(
            expect.stringMatching(/^error/),
          );
      }
    }
  });
});

test("every value kind in the schema tables is validated", () => {
  const kinds = new Set(
    [...CONFIGURATION_SCHEMA.values(), ...STATUS_SCHEMA.values()].flatMap((rule) =>
      [...rule.attributes.values()].map(({ kind }) => kind),
    ),
  );
  const unchecked = [...kinds].filter(
    (kind) =>
      kind !== "text" &&
      checkValue(
        kind,
        kind === "pattern" ? "(" : kind === "time" || kind === "interval" ? "soon" : "",
      ) === null,
  );
  expect(unchecked).toEqual([]);
  for (const [kind, words] of Object.entries(WORDS))
    for (const word of words) expect(checkValue(kind as keyof typeof WORDS, word)).toBeNull();
});

test("every child named in the tables has a rule", () => {
  for (const schema of [CONFIGURATION_SCHEMA, STATUS_SCHEMA]) {
    const missing = [...schema.values()]
      .flatMap((rule) => [...rule.children.keys()])
      .filter((name) => !schema.has(name));
    expect([...new Set(missing)]).toEqual(schema === CONFIGURATION_SCHEMA ? ["status"] : ["rule"]);
  }
});

describe("structure", () => {
  test.each([
    {
      text: "<cluster/>",
      want: "error /cluster: the document element is <cluster>; expected <cib>",
    },
    {
      text: cib({ resources: "<primtive/>" }),
      want: "error /cib/configuration/resources/primtive: <primtive> is not allowed in <resources>; allowed: <primitive>, <template>, <group>, <clone>, <master>, <bundle>",
    },
    {
      text: cib({ resources: `<group id="g"/>` }),
      want: `error /cib/configuration/resources/group[@id="g"]: <group> lacks <primitive>`,
    },
    {
      text: cib({ resources: `<clone id="c">${dummy("a")}${dummy("b")}</clone>` }),
      want: `error /cib/configuration/resources/clone[@id="c"]: <clone> has 2 <primitive>; at most 1 allowed`,
    },
    {
      text: cib({ resources: `<clone id="c"/>` }),
      want: `error /cib/configuration/resources/clone[@id="c"]: <clone> needs <primitive>, or <group>`,
    },
    {
      text: cib({ resources: `<primitive id="p" class="ocf" type="x"/>` }),
      want: `error /cib/configuration/resources/primitive[@id="p"]: <primitive> of class ocf lacks the attribute provider`,
    },
    {
      text: cib({ resources: `<primitive id="p" class="lsb" provider="x" type="x"/>` }),
      want: `error /cib/configuration/resources/primitive[@id="p"]: provider is only allowed with class ocf, not lsb`,
    },
    {
      text: cib({ resources: `<primitive id="p" class="ocfs" type="x"/>` }),
      want: `error /cib/configuration/resources/primitive[@id="p"]: class="ocfs" in <primitive>: expected one of ocf, lsb, heartbeat, stonith, upstart, service, systemd, nagios`,
    },
    {
      text: cib({
        resources: `<template id="t" class="lsb" type="x"/><primitive id="p" template="t" class="lsb" type="x"/>`,
      }),
      want: `error /cib/configuration/resources/primitive[@id="p"]: <primitive> has more than one of: class and type, or template`,
    },
    {
      text: cib({ resources: `<primitive id="p" class="lsb"/>` }),
      want: `error /cib/configuration/resources/primitive[@id="p"]: <primitive> needs class and type, or template`,
    },
    {
      text: cib({
        resources: dummy(
          "a",
          `<operations><op id="o" name="monitor" interval="10s" start-delay="1" interval-origin="2026-01-01"/></operations>`,
        ),
      }),
      want: `error /cib/configuration/resources/primitive[@id="a"]/operations/op[@id="o"]: <op> has start-delay and interval-origin; only one of them is allowed`,
    },
    {
      text: cib({
        constraints: `<rsc_location id="l" rsc="a"><rule id="r"/></rsc_location>`,
        resources: dummy("a"),
      }),
      want: `error /cib/configuration/constraints/rsc_location[@id="l"]/rule[@id="r"]: <rule> needs at least one expression`,
    },
    {
      text: cib({ constraints: `<rsc_location id="l" rsc="a" score="5"/>`, resources: dummy("a") }),
      want: `error /cib/configuration/constraints/rsc_location[@id="l"]: <rsc_location> needs node and score, or <rule>`,
    },
    {
      text: cib({ rest: "<op_defaults/><op_defaults/>" }),
      want: "error /cib/configuration: <configuration> has 2 <op_defaults>; at most 1 allowed",
    },
    {
      text: cib({
        config: `<cluster_property_set id="c"><nvpair id="n" value="x"/></cluster_property_set>`,
      }),
      want: `error /cib/configuration/crm_config/cluster_property_set[@id="c"]/nvpair[@id="n"]: <nvpair> lacks the attribute name`,
    },
    ...["in_range", "gt", "lt", "date_spec"].map((operation) => ({
      text: cib({
        config: `<cluster_property_set id="c"><rule id="r"><date_expression id="d" operation="${operation}"/></rule></cluster_property_set>`,
      }),
      want: expect.stringContaining(`date_expression ${operation} needs`) as string,
    })),
    ...["duration", "date_spec"].map((inner) => ({
      text: cib({
        config: `<cluster_property_set id="c"><rule id="r"><date_expression id="d" operation="gt" start="2026-01-01"><${inner} id="i" hours="1"/></date_expression></rule></cluster_property_set>`,
      }),
      want: expect.stringContaining(`<${inner}> is only allowed with operation`) as string,
    })),
  ])("$want", ({ text, want }) => expect(issues(text)).toEqual([want]));

  test("issues point to the start tag", () => {
    const parsed = parseXml(`<cib>\n <configuration>\n  <strange/>\n </configuration>\n</cib>`);
    const found = parsed.ok
      ? checkCib(parsed.value).find((issue) => issue.path.endsWith("strange"))
      : null;
    expect(found?.place).toEqual({ line: 3, column: 3 });
  });
});

describe("values", () => {
  test.each([
    { attribute: `id="1a"`, want: "expected an id" },
    { attribute: `id="a:b"`, want: "expected an id" },
    { attribute: `id="o" enabled="yes"`, want: "expected true, false, 1 or 0" },
    { attribute: `id="o" role="Master "`, want: "expected one of Stopped, Started" },
    { attribute: `id="o" on-fail="die"`, want: "expected one of ignore, block" },
  ])("$attribute: $want", ({ attribute, want }) => {
    const text = cib({
      resources: dummy(
        "a",
        `<operations><op ${attribute} name="monitor" interval="10s"/></operations>`,
      ),
    });
    expect(issues(text)).toEqual([expect.stringMatching(new RegExp(`^error .*${want}`))]);
  });

  test.each(["5", "-5", "+5", "INFINITY", "+INFINITY", "-INFINITY"])("%s is a score", (score) => {
    expect(
      issues(
        cib({
          resources: dummy("a"),
          constraints: `<rsc_location id="l" rsc="a" node="n" score="${score}"/>`,
        }),
      ),
    ).toEqual([]);
  });

  test.each(["", "infinity", "5.5", "many"])("%j is not a score", (score) => {
    expect(
      issues(
        cib({
          resources: dummy("a"),
          constraints: `<rsc_location id="l" rsc="a" node="n" score="${score}"/>`,
        }),
      ),
    ).toHaveLength(1);
  });

  test("an unparsable time is only a warning, because it has a default", () => {
    const text = cib({
      resources: dummy(
        "a",
        `<operations><op id="o" name="monitor" interval="soon" timeout="P1D"/></operations>`,
      ),
    });
    expect(issues(text).map((issue) => issue.replace(/^.*: /, ""))).toEqual([
      "expected a time such as 10s (it counts as 0)",
      "expected a time such as 10s (the default is used)",
    ]);
    expect(issues(text).every((issue) => issue.startsWith("warning"))).toBe(true);
  });
});

describe("ids and references", () => {
  test("an id used twice names the first use", () => {
    expect(issues(cib({ resources: dummy("a") + dummy("a") }))).toEqual([
      expect.stringMatching(
        /^error .*primitive\[@id="a"\]: id a is used twice: first by \/cib\/configuration\/resources\/primitive\[@id="a"\] at 2:16$/,
      ),
    ]);
  });

  test("nodes, users and references may share an id with another element", () => {
    expect(
      issues(
        cib({
          nodes: `<node id="a" uname="a"/>`,
          resources: dummy("a"),
          rest: `<acls><acl_target id="a"/></acls><tags><tag id="t"><obj_ref id="a"/></tag></tags>`,
        }),
      ),
    ).toEqual([]);
  });

  test.each([
    {
      constraints: `<rsc_location id="l" rsc="b" node="n" score="1"/>`,
      want: `rsc="b" is not a resource, template or tag; the reference is ignored`,
    },
    {
      constraints: `<rsc_colocation id="l" rsc="a" with-rsc="b"/>`,
      want: `with-rsc="b" is not a resource, template or tag; the reference is ignored`,
    },
    {
      constraints: `<rsc_order id="l" first="b" then="a"/>`,
      want: `first="b" is not a resource, template or tag; the reference is ignored`,
    },
    {
      constraints: `<rsc_order id="l" first="a" then="b"/>`,
      want: `then="b" is not a resource, template or tag; the reference is ignored`,
    },
    {
      constraints: `<rsc_ticket id="l" rsc="b" ticket="t"/>`,
      want: `rsc="b" is not a resource, template or tag; the reference is ignored`,
    },
    {
      constraints: `<rsc_order id="l"><resource_set id="s"><resource_ref id="b"/></resource_set></rsc_order>`,
      want: `id="b" is not a resource, template or tag; the reference is ignored`,
    },
    {
      rest: `<tags><tag id="t"><obj_ref id="b"/></tag></tags>`,
      want: `obj_ref refers to "b", which does not exist`,
    },
    {
      rest: `<acls><acl_target id="u"><role id="b"/></acl_target></acls>`,
      want: `role "b" is not defined by an acl_role`,
    },
    {
      rest: `<rsc_defaults><meta_attributes id-ref="b"/></rsc_defaults>`,
      want: `id-ref="b" does not match any <meta_attributes>; the reference is ignored`,
    },
    {
      rest: `<fencing-topology><fencing-level id="f" target="n" index="1" devices="a"/></fencing-topology>`,
      want: `device "a" is not a configured fence device`,
    },
    {
      nodes: `<node id="1" uname="n"/>`,
      constraints: `<rsc_location id="l" rsc="a" node="m" score="1"/>`,
      want: `node "m" is not known (yet)`,
    },
  ])("$want", ({ want, ...sections }) => {
    expect(issues(cib({ resources: dummy("a"), ...sections }))).toEqual([
      expect.stringMatching(new RegExp(`^warning .*: ${want.replace(/[()]/g, "\\$&")}$`)),
    ]);
  });

  test.each([
    { value: "ssd", want: [] },
    { value: "ssd:-INFINITY", want: [] },
    { value: "", want: [] },
    { value: "sdd", want: ["tag sdd does not exist; the preference is ignored"] },
    { value: "web", want: ["tag web contains no nodes; the preference is ignored"] },
    {
      value: "ssd:high",
      want: ["expected a tag, or TAG:SCORE such as ssd:100; the preference is ignored"],
    },
  ])("quorate-prefer-tag=$value", ({ value, want }) => {
    const pair = `<nvpair id="n" name="quorate-prefer-tag" value="${value}"/>`;
    const text = cib({
      nodes: `<node id="1" uname="node1"/>`,
      resources: dummy("a", `<meta_attributes id="m">${pair}</meta_attributes>`),
      rest: `<tags><tag id="ssd"><obj_ref id="node1"/></tag><tag id="web"><obj_ref id="a"/></tag></tags>`,
    });
    expect(issues(text).map((issue) => issue.replace(/^warning .*": /, ""))).toEqual(want);
  });

  test("warns about a constraint on a resource inside a clone", () => {
    const constraints = `<rsc_colocation id="l" rsc="b" with-rsc="a"/>`;
    const resources = `${dummy("b")}<clone id="c">${dummy("a")}</clone>`;
    expect(issues(cib({ resources, constraints }))).toEqual([
      expect.stringMatching(
        /: with-rsc="a" is inside clone c and may be ignored; refer to c instead$/,
      ),
    ]);
  });

  test("constraints may refer to templates, tags and guest nodes", () => {
    const guest = dummy(
      "vm",
      `<meta_attributes id="m"><nvpair id="n" name="remote-node" value="guest"/></meta_attributes>`,
    );
    const constraints = ["t", "tag", "guest"]
      .map((name) => `<rsc_location id="l-${name}" rsc="${name}" node="guest" score="1"/>`)
      .join("");
    const template = `<template id="t" class="lsb" type="x"/>`;
    expect(
      issues(
        cib({
          nodes: `<node id="1" uname="n"/>`,
          resources: template + guest,
          constraints,
          rest: `<tags><tag id="tag"><obj_ref id="vm"/></tag></tags>`,
        }),
      ),
    ).toEqual([]);
  });

  test("rejects a primitive whose template does not exist", () => {
    expect(issues(cib({ resources: `<primitive id="p" template="q"/>` }))).toEqual([
      expect.stringMatching(/^error .*template="q" does not match any template$/),
    ]);
  });
});

describe("names and values of options", () => {
  const option = (name: string, value: string): string =>
    cib({
      config: `<cluster_property_set id="c"><nvpair id="n" name="${name}" value="${value}"/></cluster_property_set>`,
    });
  test.each([
    { name: "no-quorum-policy", value: "Freeze", want: [] },
    { name: "stonith-enabled", value: "on", want: [] },
    { name: "stonith-enabled", value: "#default", want: [] },
    { name: "stonith-timeout", value: "PT1M", want: [] },
    { name: "node-health-red", value: "-INFINITY", want: [] },
    {
      name: "short_resource_names",
      value: "true",
      want: ["cluster option short_resource_names is obsolete and has no effect"],
    },
    {
      name: "stonith-enable",
      value: "true",
      want: ["unknown cluster option stonith-enable; did you mean stonith-enabled?"],
    },
    { name: "my-own-note", value: "x", want: ["unknown cluster option my-own-note"] },
    {
      name: "stonith-enabled",
      value: "maybe",
      want: [`stonith-enabled="maybe": expected true or false; the default is used`],
    },
    {
      name: "no-quorum-policy",
      value: "halt",
      want: [
        `no-quorum-policy="halt": expected one of stop, freeze, ignore, demote, suicide, fence; the default is used`,
      ],
    },
    {
      name: "batch-limit",
      value: "few",
      want: [`batch-limit="few": expected an integer, INFINITY or -INFINITY; the default is used`],
    },
    {
      name: "shutdown-lock-limit",
      value: "soon",
      want: [`shutdown-lock-limit="soon": expected a time such as 10s; the default is used`],
    },
    {
      name: "node-health-red",
      value: "bad",
      want: [
        `node-health-red="bad": expected an integer, INFINITY or -INFINITY; the default is used`,
      ],
    },
  ])("$name=$value", ({ name, value, want }) => {
    expect(issues(option(name, value)).map((issue) => issue.replace(/^warning \S+ /, ""))).toEqual(
      want,
    );
  });

  test("unknownNames=error rejects unknown option names, but not obsolete ones", () => {
    expect(issues(option("my-own-note", "x"), { unknownNames: "error" })).toEqual([
      expect.stringMatching(/^error /),
    ]);
    expect(issues(option("short_resource_names", "x"), { unknownNames: "error" })).toEqual([
      expect.stringMatching(/^warning /),
    ]);
  });

  test("resources, operations and alerts each have their own meta-attribute names", () => {
    const set = `<meta_attributes id="m"><nvpair id="n" name="timeout" value="1s"/></meta_attributes>`;
    expect(issues(cib({ resources: dummy("a", set) }))).toEqual([
      expect.stringContaining("unknown meta-attribute timeout"),
    ]);
    expect(issues(cib({ rest: `<op_defaults>${set}</op_defaults>` }))).toEqual([]);
    expect(
      issues(cib({ rest: `<alerts><alert id="a" path="/x">${set}</alert></alerts>` })),
    ).toEqual([]);
  });
});

describe("lenient cases", () => {
  test("unknown content in the status section only causes warnings", () => {
    const status = `<node_state id="1" uname="n" new="1"><future/><lrm_resource/></node_state><node_state/>`;
    expect(issues(cib({ status })).every((issue) => issue.startsWith("warning"))).toBe(true);
    expect(issues(cib({ status })).map((issue) => issue.replace(/;.*/, ""))).toEqual([
      `warning /cib/status/node_state[@id="1"]/future: <future> is not allowed in <node_state>`,
      `warning /cib/status/node_state[@id="1"]/lrm_resource: <lrm_resource> is not allowed in <node_state>`,
      "warning /cib/status/node_state: <node_state> lacks the attribute id",
    ]);
    expect(issues(cib({ status }), { status: false })).toEqual([]);
  });

  test("validate-with=none skips the schema, not well-formedness", () => {
    expect(parseCib(`<cib validate-with="none"><anything/></cib>`).ok).toBe(true);
    expect(parseCib(`<cib validate-with="none"><anything></cib>`).ok).toBe(false);
  });
});

test("the issue list is bounded and reports how many issues were omitted", () => {
  const found = issues(cib({ resources: "<x/>".repeat(ISSUES_MAX + 5) }));
  expect(found).toHaveLength(ISSUES_MAX + 1);
  expect(found.at(-1)).toBe("error : 5 further problems are not listed");
});

describe("size limits", () => {
  const many = (count: number, make: (at: number) => string): string =>
    Array.from({ length: count }, (_, at) => make(at)).join("");
  test.each([
    {
      name: "nodes",
      most: 500,
      path: "/cib/configuration/nodes",
      what: "<nodes> has 501 <node>",
      make: (count: number) =>
        cib({ nodes: many(count, (at) => `<node id="${at}" uname="n${at}"/>`) }),
    },
    {
      name: "members of a group inside a clone",
      most: 500,
      path: '/cib/configuration/resources/clone[@id="c"]/group[@id="g"]',
      what: "<group> has 501 <primitive>",
      make: (count: number) =>
        cib({
          resources: `<clone id="c"><group id="g">${many(count, (at) => dummy(`p${at}`))}</group></clone>`,
        }),
    },
    {
      name: "a chain of colocations",
      most: 500,
      path: "/cib/configuration/constraints",
      what: "<rsc_colocation> chains 501 resources, starting at p0",
      make: (count: number) =>
        cib({
          resources: many(count, (at) => dummy(`p${at}`)),
          constraints: many(
            count - 1,
            (at) => `<rsc_colocation id="c${at}" rsc="p${at}" with-rsc="p${at + 1}" score="1"/>`,
          ),
        }),
    },
    {
      name: "an ordered set that forms a cycle",
      most: 500,
      path: "/cib/configuration/constraints",
      what: "<rsc_order> chains 501 resources, starting at p0",
      make: (count: number) =>
        cib({
          resources: many(count, (at) => dummy(`p${at}`)),
          constraints: `<rsc_order id="o"><resource_set id="s">${many(count, (at) => `<resource_ref id="p${at}"/>`)}</resource_set></rsc_order><rsc_order id="back" first="p${count - 1}" then="p0"/>`,
        }),
    },
  ])("$name", ({ most, path, what, make }) => {
    expect(issues(make(most))).toEqual([]);
    expect(issues(make(most + 1))).toEqual([
      `error ${path}: ${what}; at most ${most} are accepted`,
    ]);
    expect(issues(make(most + 1).replace("pacemaker-3.9", "none"))).toHaveLength(1);
  });

  test("a non-sequential resource set does not count as a chain", () => {
    const references = many(600, (at) => `<resource_ref id="p${at}"/>`),
      resources = many(601, (at) => dummy(`p${at}`));
    const constraints = `<rsc_order id="o"><resource_set id="s" sequential="false">${references}</resource_set><resource_set id="t"><resource_ref id="p600"/></resource_set></rsc_order>`;
    expect(issues(cib({ resources, constraints }))).toEqual([]);
  });
});
