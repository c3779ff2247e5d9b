import { expect, test } from "vitest";
import { parseCib } from "../cib.ts";
import { liveErrors } from "./unsupported-features.ts";

/** Builds a resource with parameter values of the given lengths. */
function primitive(id: string, lengths: readonly number[], letter = "x"): string {
  const pairs = lengths.map(
    (length, at) => `<nvpair id="${id}-${at}" name="p${at}" value="${letter.repeat(length)}"/>`,
  );
  return `<primitive id="${id}" class="ocf" provider="test" type="Dummy">
<instance_attributes id="${id}-i">${pairs.join("\n")}</instance_attributes>
<operations><op id="${id}-m" name="monitor" interval="10s"/></operations></primitive>`;
}

const many = (count: number, length: number): string =>
  Array.from({ length: count }, (_, at) => primitive(`r${at}`, [length])).join("");

const confined = (prefix: string): string =>
  Array.from(
    { length: 400 },
    (_, at) =>
      `<rsc_location id="l${at}" rsc="r${at}" node="${prefix}${at % 2}" score="1" resource-discovery="exclusive"/>`,
  ).join("");

/** `OCF_RESKEY_p0=` and the final NUL take 15 of the 131072 bytes. */
test.each([
  { name: "the longest value the kernel accepts", resources: primitive("a", [131_057]), want: [] },
  {
    name: "one byte more",
    resources: primitive("a", [131_058]),
    want: ["3:31 the value of p0 has 131058 bytes; the limit for an agent is 131057"],
  },
  {
    name: "two-byte characters",
    resources: primitive("a", [70_000], "ä"),
    want: ["3:31 the value of p0 has 140000 bytes; the limit for an agent is 131057"],
  },
  {
    name: "many long values",
    resources: `<group id="g">${primitive("a", Array(7).fill(120_000))}</group>`,
    want: ["2:26 the parameters of this resource exceed 786432 bytes in total"],
  },
  { name: "400 resources with 3 kB each", resources: many(400, 3_000), want: [] },
  {
    name: "400 resources with 8 kB each",
    resources: many(400, 8_000),
    want: [
      "2:1 the parameters of all resources are too large to send between nodes (limit: 7340032 bytes, counted once per operation result)",
    ],
  },
  {
    name: "the same resources, each confined to one of two nodes",
    resources: many(400, 8_000),
    constraints: confined("n"),
    want: [],
  },
  {
    name: "the same resources, confined to unknown nodes",
    resources: many(400, 8_000),
    constraints: confined("unknown"),
    want: [expect.stringContaining("too large to send between nodes")],
  },
  {
    name: "a configuration that is too long to restore",
    resources: `<primitive id="a" class="lsb" type="a" description="${"x".repeat(2 ** 24)}"/>`,
    want: [expect.stringContaining("the configuration exceeds 16 MiB of XML")],
  },
])("$name", ({ resources, constraints = "", want }) => {
  const parsed =
    parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes><node id="0" uname="n0"/><node id="1" uname="n1"/></nodes>
<resources>${resources}</resources><constraints>${constraints}</constraints></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  const issues = liveErrors(parsed.value.cib.root);
  expect(
    issues.map(({ place, message }) => `${place?.line}:${place?.column} ${message.split(". ")[0]}`),
  ).toEqual(want);
});
