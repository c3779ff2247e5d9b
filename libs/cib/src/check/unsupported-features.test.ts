import { expect, test } from "vitest";
import { parseCib } from "../cib.ts";
import { liveErrors, runtimeWarnings } from "./unsupported-features.ts";

const primitive = (id: string, inner = ""): string =>
  `<primitive id="${id}" class="ocf" provider="test" type="Dummy">${inner}</primitive>`;

test.each([
  {
    name: "supported resources",
    resources: `<group id="g">${primitive("a")}</group><clone id="c">${primitive("b")}</clone>`,
    want: [],
  },
  {
    name: "a bundle",
    resources: `<bundle id="b"><docker image="i"/></bundle>`,
    want: ['/cib/configuration//bundle[@id="b"]: bundles cannot run'],
  },
  {
    name: "a remote node",
    resources: `<primitive id="r" class="ocf" provider="pacemaker" type="remote"/>`,
    want: ['/cib/configuration//primitive[@id="r"]: remote nodes cannot run'],
  },
  {
    name: "sbd",
    resources: `<primitive id="s" class="stonith" type="external/sbd"/>`,
    want: [],
  },
  {
    name: "a guest node",
    resources: primitive(
      "vm",
      `<meta_attributes id="vm-m"><nvpair id="vm-r" name="remote-node" value="guest"/></meta_attributes>`,
    ),
    want: [
      '/cib/configuration//nvpair[@id="vm-r"]: guest nodes (meta attribute remote-node) cannot run',
    ],
  },
  {
    name: "unfencing",
    resources: primitive(
      "a",
      `<meta_attributes id="a-m"><nvpair id="a-r" name="requires" value="unfencing"/></meta_attributes>`,
    ),
    want: [],
  },
])("$name", ({ resources, want }) => {
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>${resources}</resources><constraints/></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  expect(
    liveErrors(parsed.value.cib.root).map(
      ({ path, message }) => `${path}: ${message.split(" in a live")[0]}`,
    ),
  ).toEqual(want);
});

test.each([
  { name: "shutdown-lock", value: "true" },
  { name: "priority-fencing-delay", value: "15s" },
])("the option $name=$value is supported", ({ name, value }) => {
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config><cluster_property_set id="o"><nvpair id="o-1" name="${name}" value="${value}"/></cluster_property_set></crm_config><nodes/><resources/><constraints/></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  const { root } = parsed.value.cib;
  expect(liveErrors(root)).toEqual([]);
});

test("warns about agents that need Corosync and about no-quorum-policy=ignore", () => {
  const option = `<cluster_property_set id="o"><nvpair id="o-1" name="no-quorum-policy" value="ignore"/></cluster_property_set>`;
  const dlm = `<clone id="c"><primitive id="dlm" class="ocf" provider="pacemaker" type="controld"/></clone>`;
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>${option}</crm_config><nodes/><resources>${dlm}</resources><constraints/></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error("the document is valid");
  expect(runtimeWarnings(parsed.value.cib.root).map(({ message }) => message)).toEqual([
    expect.stringMatching(/^no-quorum-policy=ignore .* Two nodes fail over with two-node=true/),
    expect.stringMatching(
      /^this resource will not start: the kernel lock manager \(DLM\) needs Corosync/,
    ),
  ]);
});
