import { type Cib, type XmlElement, clusterOption, parseXml } from "@quorate/cib";
import { expect, test } from "vitest";
import {
  handBackDocuments,
  hasSameConfiguration,
  readPacemakerCib,
  travellingAttributes,
  withoutMaintenance,
} from "./handover-cib.ts";
import { takeoverObstacles, undoObstacles } from "./handover-obstacles.ts";

interface Parts {
  readonly schema?: string;
  readonly options?: string;
  readonly sets?: string;
  readonly resources?: string;
  readonly attributes?: string;
}

function pairs(owner: string, text = ""): string {
  return [...text.matchAll(/(\S+?)=(\S+)/g)]
    .map(([, name, value], at) => `<nvpair id="${owner}${at}" name="${name}" value="${value}"/>`)
    .join("");
}

function primitive(agent: string, parameters = "", meta = ""): string {
  const [standard, ...rest] = agent.split(":");
  const provider = rest.length > 1 ? ` provider="${rest[0]}"` : "";
  return `<primitive id="r" class="${standard}"${provider} type="${rest.at(-1)}">
    <instance_attributes id="p">${pairs("p", parameters)}</instance_attributes>
    <meta_attributes id="m">${pairs("m", meta)}</meta_attributes></primitive>`;
}

function xml({
  schema = "pacemaker-4.0",
  options,
  sets = "",
  resources = "",
  attributes,
}: Parts): string {
  return `<cib validate-with="${schema}" crm_feature_set="3.20.0" admin_epoch="0" epoch="9"
      num_updates="4" dc-uuid="1" have-quorum="1"><configuration><crm_config>
    <cluster_property_set id="cib-bootstrap-options">${pairs("o", options)}</cluster_property_set>
    ${sets}</crm_config><nodes><node id="1" uname="n1"/></nodes>
    <resources>${resources}</resources><constraints/></configuration>
    <status><node_state id="1" uname="n1"><transient_attributes id="1">
    <instance_attributes id="s">${pairs("s", attributes)}</instance_attributes>
    </transient_attributes></node_state></status></cib>`;
}

function cibOf(parts: Parts, major = 3): Cib {
  const read = readPacemakerCib(xml(parts), major);
  if (!read.ok) throw new Error(JSON.stringify(read.error));
  return read.value;
}

function rootOf(parts: Parts): XmlElement {
  const parsed = parseXml(xml(parts));
  if (!parsed.ok) throw new Error("the test's CIB is not XML");
  return parsed.value;
}

test("Pacemaker 3 applies its defaults to an older schema too, and Pacemaker 2 does not", () => {
  const value = (major: number): string | null =>
    clusterOption(cibOf({ schema: "pacemaker-3.9" }, major), "concurrent-fencing");
  expect([value(3), value(2)]).toEqual(["true", null]);
});

test("scores, fail counts and health travel, but requests and bookkeeping do not", () => {
  const kept = "master-db=10 fail-count-db#monitor_1000=2 #health-disk=red";
  const dropped = "shutdown=17 terminate=true #feature-set=3.20.0 fencing-proof=x";
  const found = travellingAttributes(cibOf({ attributes: `${dropped} ${kept}` }));
  expect(found.map(({ name, value }) => `${name}=${value}`).join(" ")).toBe(kept);
  expect(found[0]?.node).toBe("n1");
});

test("the CIB for Pacemaker is newer, and has no status and none of the import's properties", () => {
  const cib = cibOf({
    options: "pause-tolerance=7s two-node=true batch-limit=3",
    attributes: "a=1",
  });
  const [own = "", fallback = ""] = handBackDocuments(cib, rootOf({}));
  expect(own).toMatch(
    /^<cib validate-with="pacemaker-4.0" crm_feature_set="3.20.0" admin_epoch="0" epoch="10" num_updates="0">/,
  );
  expect([...own.matchAll(/ name="(.*?)"/g)].map(([, name]) => name)).toEqual(["batch-limit"]);
  expect(fallback).toBe(own.replace("pacemaker-4.0", "pacemaker-3.9"));
});

test("a property that Pacemaker's CIB had is handed back", () => {
  const parts = { options: "concurrent-fencing=true" };
  expect(handBackDocuments(cibOf(parts), rootOf(parts))[0]).toContain("concurrent-fencing");
});

test("a new DC is no change of the configuration, but the end of maintenance mode is", () => {
  const cib = cibOf({ options: "maintenance-mode=true dc-version=3.0.0" });
  const later = cibOf({ options: "maintenance-mode=true dc-version=3.0.1", attributes: "a=1" });
  expect(hasSameConfiguration(cib, later)).toBe(true);
  expect(hasSameConfiguration(cib, withoutMaintenance(cib))).toBe(false);
});

const SECOND_SET = `<cluster_property_set id="x">${pairs("x", "maintenance-mode=false")}</cluster_property_set>`;

test.each<[Parts, RegExp]>([
  [{ options: "have-watchdog=true" }, /SBD or a watchdog/],
  [{ options: "stonith-watchdog-timeout=10s" }, /SBD or a watchdog/],
  [{ resources: primitive("stonith:fence_sbd") }, /SBD or a watchdog/],
  [{ resources: primitive("stonith:fence_scsi") }, /unfencing/],
  [{ resources: primitive("stonith:fence_x", "", "provides=unfencing") }, /unfencing/],
  [{ resources: primitive("ocf:pacemaker:controld") }, /lock manager/],
  [{ resources: primitive("ocf:heartbeat:Filesystem", "fstype=gfs2") }, /lock manager/],
  [{ resources: primitive("ocf:heartbeat:mysql", "passwd=lrm://") }, /CIB secret/],
  [{ resources: primitive("ocf:heartbeat:mysql", "passwd=secret:db") }, /passwd of .* reference/],
  [{ options: "enable-startup-probes=false" }, /would not be found/],
  [{ options: "maintenance-mode=true", sets: SECOND_SET }, /several times/],
])("a takeover of %j is refused", (parts, want) => {
  expect(takeoverObstacles(cibOf(parts)).map(({ text }) => text)).toEqual([
    expect.stringMatching(want),
  ]);
});

test("an ordinary cluster can go both ways", () => {
  const resources = primitive("ocf:heartbeat:Filesystem", "fstype=ext4");
  const cib = cibOf({ options: "have-watchdog=false stonith-watchdog-timeout=0", resources });
  expect([takeoverObstacles(cib), undoObstacles(cib, 3)]).toEqual([[], []]);
});

const DOUBLE_CLONE = `<clone id="c">${primitive("ocf:heartbeat:Dummy")}
  <meta_attributes id="cm">${pairs("c", "clone-node-max=2")}</meta_attributes></clone>`;

test.each<[string, RegExp]>([
  [primitive("stonith:apc-pdu-snmp"), /only Quorate has/],
  [primitive("stonith:fence_ipmilan", "passwd=secret:bmc"), /secret file/],
  [primitive("ocf:heartbeat:mysql", "test_passwd=secret:db"), /reads test_passwd from a secret/],
  [DOUBLE_CLONE, /Pacemaker 3 would read a clone/],
])(
  "an undo is refused if Pacemaker 3 would not run the resource as it is (%#)",
  (resources, want) => {
    const cib = cibOf({ schema: "pacemaker-3.9", resources }, 2);
    expect(undoObstacles(cib, 3).map(({ text }) => text)).toEqual([expect.stringMatching(want)]);
  },
);
