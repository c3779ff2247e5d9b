import { describe, expect, test } from "vitest";
import { parseMetaData } from "./meta-data.ts";

const agent = `
<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
<resource-agent name="Disk" version="2.1">
  <version>1.0</version>
  <longdesc lang="en">Mounts a disk &amp; more.</longdesc>
  <shortdesc lang="en">Mounts</shortdesc>
  <parameters>
    <parameter name="device" unique="1" required="1"><longdesc/><shortdesc>What</shortdesc><content type="string"/></parameter>
    <parameter name="mode" required="false" unique-group="where"><content type="select" default="rw"><option value="ro"/><option value="rw"/></content></parameter>
    <parameter name="old" reloadable="1"><deprecated/><content type="integer" default=""/></parameter>
    <parameter><content/></parameter>
  </parameters>
  <actions>
    <action name="start" timeout="60s"/>
    <action name="monitor" timeout="40" interval="1min" start-delay="500ms" depth="10" role="Promoted"/>
    <action name="meta-data" timeout="whenever"/>
  </actions>
</resource-agent>`;

test("reads parameters and actions in the agent's order", () => {
  expect(parseMetaData(agent)).toEqual({
    ok: true,
    value: {
      name: "Disk",
      ocfVersion: "1.0",
      version: "2.1",
      shortDescription: "Mounts",
      longDescription: "Mounts a disk & more.",
      parameters: [
        {
          name: "device",
          required: true,
          uniqueGroup: "device",
          type: "string",
          options: [],
          default: null,
          deprecated: false,
          obsoletes: null,
          reloadable: false,
          private: false,
          shortDescription: "What",
          longDescription: "",
        },
        {
          name: "mode",
          required: false,
          uniqueGroup: "where",
          type: "select",
          options: ["ro", "rw"],
          default: "rw",
          deprecated: false,
          obsoletes: null,
          reloadable: false,
          private: false,
          shortDescription: "",
          longDescription: "",
        },
        {
          name: "old",
          required: false,
          uniqueGroup: null,
          type: "integer",
          options: [],
          default: "",
          deprecated: true,
          obsoletes: null,
          reloadable: true,
          private: false,
          shortDescription: "",
          longDescription: "",
        },
      ],
      actions: [
        {
          name: "start",
          timeoutMs: 60_000,
          intervalMs: null,
          startDelayMs: null,
          depth: 0,
          role: null,
        },
        {
          name: "monitor",
          timeoutMs: 40_000,
          intervalMs: 60_000,
          startDelayMs: 500,
          depth: 10,
          role: "Promoted",
        },
        {
          name: "meta-data",
          timeoutMs: null,
          intervalMs: null,
          startDelayMs: null,
          depth: 0,
          role: null,
        },
      ],
    },
  });
});

test("reads the obsoletes attribute of a fence agent's parameters", () => {
  const parameters = `<parameter name="ip" required="1" obsoletes="ipaddr"/><parameter name="ipaddr" required="1" deprecated="1"/>`;
  const read = parseMetaData(
    `<resource-agent name="fence_x" shortdesc="Fences x"><parameters>${parameters}</parameters></resource-agent>`,
  );
  expect(read.ok && read.value.shortDescription).toBe("Fences x");
  expect(read.ok && read.value.parameters).toMatchObject([
    { name: "ip", obsoletes: "ipaddr", deprecated: false },
    { name: "ipaddr", obsoletes: null, deprecated: true },
  ]);
});

describe("rejects invalid metadata", () => {
  test.each([
    { name: "empty input", xml: "", message: /root element/i, line: 1 },
    {
      name: "a wrong end tag, with its position",
      xml: "<resource-agent name='a'>\n <parameters></parameter></resource-agent>",
      message: /end tag/i,
      line: 2,
    },
    {
      name: "a wrong root element",
      xml: "<cib/>",
      message: /expected <resource-agent>, found <cib>/,
      line: null,
    },
    { name: "an agent without a name", xml: "<resource-agent/>", message: /no name/, line: null },
    {
      name: "oversized input",
      xml: `<resource-agent name="${"x".repeat(1_048_576)}"/>`,
      message: /longer than/,
      line: null,
    },
  ])("$name", ({ xml, message, line }) => {
    const result = parseMetaData(xml);
    expect(result.ok).toBe(false);
    if (result.ok) return;
    expect(result.error.message).toMatch(message);
    expect(result.error.place?.line ?? null).toBe(line);
  });
});

test("never expands entities from the document type declaration", () => {
  const result = parseMetaData(
    `<!DOCTYPE resource-agent [<!ENTITY e SYSTEM "file:///etc/passwd">]><resource-agent name="a"><shortdesc>&e;</shortdesc></resource-agent>`,
  );
  expect(result.ok && result.value.shortDescription).toBe("&e;");
});

test.each([
  ["20", 20_000],
  ["20s", 20_000],
  ["20 sec", 20_000],
  ["150ms", 150],
  ["1500us", 1],
  ["2m", 120_000],
  ["1min", 60_000],
  ["1h", 3_600_000],
  ["", null],
  ["-1", null],
  ["5parsecs", null],
])("the timeout %j is %s ms", (text, ms) => {
  const result = parseMetaData(
    `<resource-agent name="a"><actions><action name="start" timeout="${text}"/></actions></resource-agent>`,
  );
  expect(result.ok && result.value.actions[0]?.timeoutMs).toBe(ms);
});
