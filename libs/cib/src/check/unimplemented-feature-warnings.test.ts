import { expect, test } from "vitest";
import { parseCib } from "../cib.ts";
import { liveErrors } from "./unsupported-features.ts";
import { liveWarnings } from "./unimplemented-feature-warnings.ts";

const device = (type: string): string =>
  `<primitive id="d" class="stonith" type="${type}">
    <instance_attributes id="di"><nvpair id="dh" name="pcmk_host_list" value="n1"/></instance_attributes>
  </primitive>`;
const clone = (meta: string): string =>
  `<clone id="c"><meta_attributes id="cm"><nvpair id="cp" name="promotable" value="${meta}"/></meta_attributes>
    <primitive id="p" class="ocf" provider="x" type="Y"/></clone>`;

const right = (kind: string, xpath: string): string =>
  `<acls><acl_role id="r"><acl_permission id="p" kind="${kind}" xpath="${xpath}"/></acl_role></acls>`;

interface Given {
  readonly option?: readonly [name: string, value: string];
  readonly resources?: string;
  readonly more?: string;
}

/**
 * Returns each warning as its line number and first words, `LINE: first words`. In the test CIB,
 * options are on line 3, resources start on line 5, and other sections start on line 7.
 */
function warningsOf({
  option = ["cluster-name", "x"],
  resources = "",
  more = "",
}: Given): string[] {
  const parsed =
    parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
    <configuration><crm_config><cluster_property_set id="o">
      <nvpair id="o1" name="${option[0]}" value="${option[1]}"/>
    </cluster_property_set></crm_config><nodes/>
    <resources>${resources}</resources>
    <constraints/>
    ${more}</configuration><status/></cib>`);
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  const { root } = parsed.value.cib;
  expect(liveErrors(root), "warnings must not cause errors").toEqual([]);
  return liveWarnings(root).map(({ severity, place, message }) => {
    expect(severity).toBe("warning");
    return `${place?.line}: ${message.split(/ in a live| are not (?:run|fenced)| counts as|, which/)[0]}`;
  });
}

test.each<Given & { readonly name: string; readonly want: readonly string[] }>([
  { name: "an alert agent", more: `<alerts><alert id="a" path="/x"/></alerts>`, want: [] },
  {
    name: "an alert with a time rule",
    more: `<alerts><alert id="a" path="/x"><meta_attributes id="night"><rule id="r" score="0">
      <date_expression id="d" operation="gt" start="2027-01-01"/></rule></meta_attributes></alert></alerts>`,
    want: ["7: rules in alerts are not evaluated"],
  },
  { name: "access control", option: ["enable-acl", "true"], want: [] },
  { name: "a permission with an XPath", more: right("read", "//nvpair/@name"), want: [] },
  {
    name: "a permission with an unsupported XPath",
    more: right("read", "//x[count(y)=1]"),
    want: ["7: xpath: the function count() is not supported; so this permission allows nothing"],
  },
  {
    name: "a denial with an invalid XPath",
    more: right("deny", "//x["),
    want: [expect.stringMatching(/so this permission denies everything$/)],
  },
  {
    name: "a Heartbeat 2 stonith library",
    resources: device("apcmastersnmp"),
    want: ["5: the stonith plug-in apcmastersnmp is a Heartbeat 2 library"],
  },
  { name: "an external Heartbeat 2 plug-in", resources: device("external/ssh"), want: [] },
  { name: "a fence agent", resources: device("fence_ipmilan"), want: [] },
  { name: "a built-in device", resources: device("apc-pdu-snmp"), want: [] },
  {
    name: "ClusterMon with an external agent",
    resources: `<primitive id="u" class="ocf" provider="pacemaker" type="ClusterMon">
      <instance_attributes id="u-i"><nvpair id="u-x" name="extra_options" value="-r -E /bin/mail"/>
      </instance_attributes></primitive>`,
    want: [
      "5: ClusterMon cannot start, because crm_mon runs no external agent; configure an alert instead",
    ],
  },
  {
    name: "an unsupported class",
    resources: `<primitive id="u" class="upstart" type="x"/>`,
    want: ["5: resources of class upstart cannot be run"],
  },
  {
    name: "a systemd unit",
    resources: `<primitive id="u" class="systemd" type="x"/>`,
    want: [],
  },
  { name: "a promotable clone", resources: clone("true"), want: [] },
  { name: "a plain clone", resources: clone("false"), want: [] },
  {
    name: "a watchdog",
    option: ["have-watchdog", "true"],
    want: ["3: have-watchdog is not needed"],
  },
  { name: "a watchdog timeout", option: ["stonith-watchdog-timeout", "10s"], want: [] },
  { name: "no timeout", option: ["stonith-watchdog-timeout", "0"], want: [] },
  { name: "self-fencing", option: ["no-quorum-policy", "suicide"], want: [] },
  {
    name: "an option without effect",
    option: ["stonith-max-attempts", "3"],
    want: ["3: stonith-max-attempts has no effect"],
  },
  { name: "a supported option", option: ["batch-limit", "3"], want: [] },
])("$name", ({ want, ...given }) => {
  expect(warningsOf(given)).toEqual(want);
});
