import { expect, test } from "vitest";
import { parseCib } from "../cib.ts";
import { liveErrors } from "./live-limits.ts";

/** A resource with these parameters, given by their lengths. */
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

/** `OCF_RESKEY_p0=` and the final NUL take 15 of 131072. */
test.each([
  { name: "the longest value the kernel takes", resources: primitive("a", [131_057]), want: [] },
  {
    name: "one byte more",
    resources: primitive("a", [131_058]),
    want: ["3:31 the value of p0 has 131058 bytes; an agent can be given 131057"],
  },
  {
    name: "letters of two bytes",
    resources: primitive("a", [70_000], "ä"),
    want: ["3:31 the value of p0 has 140000 bytes; an agent can be given 131057"],
  },
  {
    name: "many long ones",
    resources: `<group id="g">${primitive("a", Array(7).fill(120_000))}</group>`,
    want: ["2:26 its parameters take more than 786432 bytes in all"],
  },
  { name: "400 resources with 3 kB each", resources: many(400, 3_000), want: [] },
  {
    name: "400 resources with 8 kB each",
    resources: many(400, 8_000),
    want: [
      "2:1 the parameters of all resources are more than nodes can tell each other (7340032 bytes with each result)",
    ],
  },
])("$name", ({ resources, want }) => {
  const parsed =
    parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>
<resources>${resources}</resources><constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  const issues = liveErrors(parsed.value.cib.root);
  expect(
    issues.map(({ place, message }) => `${place?.line}:${place?.column} ${message.split(". ")[0]}`),
  ).toEqual(want);
});
