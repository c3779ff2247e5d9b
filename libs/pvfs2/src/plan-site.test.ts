import {
  type XmlElement,
  configurationOf,
  effectiveMeta,
  emptyCib,
  findResource,
  makeElement,
  ownMeta,
  parseCib,
  serializeXml,
  withSection,
} from "@quorate/cib";
import { configuredLevels } from "@quorate/fencing-gateway";
import { type Intent, changesBetween, edit, metaIntent, updateIntents } from "@quorate/operations";
import { describe, expect, test } from "vitest";
import { checkPvfs2 } from "./check-pvfs2.ts";
import { clusterParts } from "./cib-resources.ts";
import { type ClusterDescription, readDescription } from "./cluster-description.ts";
import { keptLayout, newLayout } from "./file-system-layout.ts";
import { generateCib, pairs } from "./generate-cib.ts";
import { generateConf, withAddedServers, withLastingRetries } from "./generate-conf.ts";
import { planFileSystem } from "./plan-file-system.ts";
import { planSite } from "./plan-site.ts";
import { readPvfs2Config } from "./pvfs2-config.ts";
import { usersOf } from "./related-resources.ts";
import { holdIntents, releaseIntents, serverCountIntent, serverCountOf } from "./server-holds.ts";

const server = (at: number, more: object = {}) => ({
  node: `n${at}`,
  name: `v${at}`,
  address: `10.0.0.${at}/24`,
  device: `LABEL=d${at}`,
  mount: `/san/${at}`,
  ...more,
});
const pdu = (outlets: object) => ({ name: "pdu", agent: "apc-pdu-snmp", outlets });
const OUTLETS = { n1: "1", n2: "2", n3: "3" };
const BMC = { name: "bmc1", agent: "redfish", node: "n1" };
const METADATA = { metadata: { device: "LABEL=m7", mount: "/san/m7" } };
const SCRATCH = { fileSystem: "scratch", servers: [server(7, { node: "n1", ...METADATA })] };
const THREE = { servers: [server(1), server(2), server(3)], spares: [] };

function described(change: object = {}): ClusterDescription {
  const read = readDescription({
    fileSystem: "pvfs2-fs",
    servers: [server(1), server(2)],
    spares: ["n3"],
    fenceDevices: [pdu(OUTLETS)],
    ...change,
  });
  if (!read.ok) throw new Error(JSON.stringify(read.error));
  return read.value;
}

function generated(description: ClusterDescription): XmlElement {
  const parsed = parseCib(generateCib(description, "3s"));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return parsed.value.cib.root;
}

const FIRST = described().fileSystems[0]!;
const CONF = generateConf(FIRST, newLayout(FIRST), 100_000);
const GENERATED = generated(described());

const changed = (root: XmlElement, intents: readonly Intent[]): XmlElement =>
  edit(root, intents, { nowMs: 0, state: () => ({ resources: [], nodes: [] }) }).root;
const meta = (root: XmlElement, id: string, name: string) => ownMeta(findResource(root, id)!, name);
const update = (id: string, parameters: Record<string, string>) =>
  updateIntents(id, { parameters: new Map(Object.entries(parameters)), meta: new Map() });

interface Given {
  readonly root?: XmlElement;
  readonly conf?: string | null;
  readonly records?: readonly string[];
  readonly isNew?: boolean;
}

const RECORDS = ["server0_daemon", "10.0.0.1:3334", "server1_daemon", "10.0.0.2:3334"];

function apply(change: object, given: Given = {}) {
  const { root = APPLIED, conf = CONF, records = RECORDS, isNew = false } = given;
  const description = described(change);
  const results = description.fileSystems.map((one, at) =>
    planFileSystem(one, {
      cib: { root },
      records: new Map(records.map((key) => [key, "id"])),
      existing: at === 0 && conf !== null ? { name: "fs.conf", text: conf } : null,
      isNew,
    }),
  );
  const errors = results.flatMap((one) => (one.ok ? [] : one.error));
  if (errors.length > 0) return { refused: errors.join("\n"), root };
  const plans = results.flatMap((one) => (one.ok ? one.value : []));
  const site = planSite(description, plans, { root });
  const after = changed(root, site.intents);
  const changes = changesBetween(root, after);
  return { ...site, plans, refused: site.obstacles.join("\n"), root: after, changes };
}

/** As `apply` itself would have created it. */
const APPLIED = changed(GENERATED, [serverCountIntent(["server0_daemon", "server1_daemon"], 2)]);

describe("the cluster's resources", () => {
  test("adopting a generated cluster changes nothing", () => {
    expect(apply({}, { root: GENERATED, records: [] })).toMatchObject({ changes: [], refused: "" });
  });

  test("an empty cluster gets what generate writes, and a second run changes nothing", () => {
    const change = { pauseTolerance: "3s", notify: "yes", fenceDevices: [pdu(OUTLETS), BMC] };
    const { root } = apply(change, { root: emptyCib().root, conf: null, records: [] });
    const wanted = changed(generated(described(change)), [
      serverCountIntent(["server0_daemon", "server1_daemon"], 2),
    ]);
    expect(changesBetween(root, wanted).filter((line) => !/^node |their sets/.test(line))).toEqual(
      [],
    );
    expect(apply(change, { root }).changes).toEqual([]);
  });

  test("the stickiness of a new cluster is raised, so that no server fails back", () => {
    const defaults = pairs("meta_attributes", "rsc-options", { "resource-stickiness": "1" });
    const empty = emptyCib().root;
    const section = makeElement("rsc_defaults", {}, [defaults]);
    const fresh = withSection(empty, withSection(configurationOf(empty), section));
    const { root } = apply({}, { root: fresh, conf: null, records: [] });
    expect(effectiveMeta({ root }, "server0", "resource-stickiness")).toBe("200");
  });

  test("a cluster with other resources keeps its properties and defaults", () => {
    const [parameters, operations] = [new Map(), []];
    const web = {
      kind: "create",
      id: "web",
      agent: "ocf:a:B",
      parameters,
      meta: parameters,
      operations,
    };
    const given = { root: changed(emptyCib().root, [web]), conf: null, records: [] };
    const { root, changes, kept } = apply({ pauseTolerance: "3s" }, given);
    expect(changes.filter((line) => !line.endsWith(": added"))).toEqual([]);
    expect(kept).toEqual([expect.stringContaining("property set pause-tolerance=3s")]);
    expect(meta(root, "server0", "resource-stickiness")).toBe("200");
  });

  test("a new spare changes only the fence device, whatever was changed in the cluster", () => {
    const root = changed(APPLIED, [
      metaIntent(["server1"], ["target-role", "Stopped"]),
      ...update("server0_fs", { fstype: "xfs", san_check: "", options: "noatime" }),
      ...update("pdu", { pcmk_delay_max: "5" }),
      {
        kind: "update-operation",
        id: "server0_fs-start",
        settings: new Map([["timeout", "9min"]]),
      },
      { kind: "update-constraint", id: "run_server0", settings: new Map([["score", "7"]]) },
      {
        kind: "property",
        settings: new Map([
          ["no-quorum-policy", null],
          ["pause-tolerance", "9s"],
        ]),
      },
    ]);
    const change = { spares: ["n3", "n4"], fenceDevices: [pdu({ ...OUTLETS, n4: "4" })] };
    expect(apply({ ...change, pauseTolerance: "3s" }, { root })).toMatchObject({
      changes: ["clone pdu-everywhere: clone-max, pdu pcmk_host_map"],
      risks: [],
      refused: "",
    });
  });

  test("swapped outlets need a confirmation", () => {
    const { risks } = apply({ fenceDevices: [pdu({ ...OUTLETS, n1: "2", n2: "1" })] });
    expect(risks).toEqual([
      "n1 gets outlet 2 of pdu instead of 1",
      "n2 gets outlet 1 of pdu instead of 2",
    ]);
  });

  test("an old description says which outlet it removes, and asks for a deleted parameter", () => {
    const root = changed(APPLIED, update("pdu", { pcmk_host_map: "n1:1;n2:2;n3:3;n4:4" }));
    const fenceDevices = [{ ...pdu(OUTLETS), parameters: { port: "1161" } }];
    expect(apply({ fenceDevices }, { root }).risks).toEqual([
      "port of the fence device pdu gets another value",
      "n4 loses outlet 4 of pdu",
    ]);
  });

  test("a cluster without fencing is told so", () => {
    const settings = new Map([["stonith-enabled", "false"]]);
    const root = changed(APPLIED, [{ kind: "property", settings }]);
    expect(apply({}, { root }).kept).toEqual([expect.stringContaining("stonith-enabled=true")]);
  });

  describe("levels that an administrator has arranged", () => {
    const second = { ...pdu(OUTLETS), name: "pdu2" };
    const withLevels = (root: XmlElement, target: object, ...levels: string[]) => {
      const elements = levels.map((devices, at) =>
        makeElement("fencing-level", { id: `own${at}`, ...target, index: `${at + 1}`, devices }),
      );
      const topology = makeElement("fencing-topology", {}, elements);
      return withSection(root, withSection(configurationOf(root), topology));
    };
    const withBmc = generated(described({ fenceDevices: [pdu(OUTLETS), BMC] }));
    const reversed = withLevels(withBmc, { target: "n1" }, "pdu", "bmc1");

    test("keep their order when a device is added", () => {
      const fenceDevices = [pdu(OUTLETS), BMC, { name: "sbd", agent: "fence_sbd" }];
      const { root, kept, risks } = apply({ fenceDevices }, { root: reversed });
      expect([configuredLevels(root, "n1"), risks]).toEqual([[["pdu"], ["bmc1"]], []]);
      expect(kept).toEqual(["the fencing levels of n1, which lack sbd"]);
    });

    test("need a confirmation if they switch only one of two power supplies", () => {
      const { risks } = apply({ fenceDevices: [pdu(OUTLETS), second, BMC] }, { root: reversed });
      expect(risks).toEqual([expect.stringMatching(/^n1 can count as fenced while pdu2 powers/)]);
    });

    test("for other nodes do not leave a spare with two supplies without a level", () => {
      const both = generated(described({ fenceDevices: [pdu(OUTLETS), second] }));
      const root = withLevels(both, { "target-pattern": "^n[123]$" }, "pdu,pdu2");
      const outlets = { ...OUTLETS, n4: "4" };
      const fenceDevices = [pdu(outlets), { ...second, outlets }];
      const after = apply({ spares: ["n3", "n4"], fenceDevices }, { root });
      expect(configuredLevels(after.root, "n4")).toEqual([["pdu", "pdu2"]]);
      expect([after.kept, after.risks]).toEqual([[], []]);
    });
  });

  test("a BMC comes before the PDU, and SBD after it", () => {
    const { root } = apply({
      fenceDevices: [{ name: "sbd", agent: "fence_sbd" }, pdu(OUTLETS), BMC],
    });
    const levels = serializeXml(configurationOf(root)).matchAll(
      /target="(n[12])" index="(\d)" devices="(\w+)"/g,
    );
    expect([...levels].map((one) => one.slice(1).join(" "))).toEqual([
      "n1 1 bmc1",
      "n1 2 pdu",
      "n1 3 sbd",
      "n2 1 pdu",
      "n2 2 sbd",
    ]);
    const other = { ...BMC, name: "other" };
    const { kept, changes } = apply({ fenceDevices: [pdu(OUTLETS), other] }, { root });
    expect(kept).toContain("the fencing levels of n1, which lack other");
    expect(changes.join()).not.toContain("fencing-level");
  });

  test("a second file system only adds, and each configuration passes the check", () => {
    const { root, changes, plans } = apply({ moreFileSystems: [SCRATCH] });
    expect(changes).toEqual([
      "group scratch_server0: added",
      "rsc_location run_scratch_server0: added",
    ]);
    for (const { fileSystem, layout } of plans) {
      const text = generateConf(fileSystem, layout, 100_000);
      const config = readPvfs2Config([{ name: "copy.conf", text }]);
      const users = usersOf({ root }, config);
      expect(users).toHaveLength(fileSystem.servers.length);
      expect(checkPvfs2(config, { cib: { root }, budget: null, users }).findings).toEqual([]);
    }
    expect(plans[1].layout.id).not.toBe(plans[0].layout.id);
    expect(apply({}, { root })).toMatchObject({
      changes: [],
      kept: [expect.stringContaining("scratch_server0")],
    });
  });
});

describe("refusals", () => {
  const second = (more: object) => ({ servers: [server(1), server(2, more)] });
  test.each([
    ["device", second({ device: "LABEL=x" }), "server1_fs has device=LABEL=d2"],
    ["address", second({ address: "10.0.0.9/24" }), "server1_address has ip=10.0.0.2"],
    ["prefix", second({ address: "10.0.0.2/25" }), "cidr_netmask=24"],
    ["mount point", second({ mount: "/san/22" }), "has its storage in /san/2/data"],
    ["metadata disk", second(METADATA), "not /san/2/data and /san/m7/meta"],
    ["name", second({ name: "w2" }), "v2_tcp3334 is not in the description"],
    ["order", { servers: [server(2), server(1)] }, "must remain servers[0]"],
    ["number of servers", { servers: [server(1)], spares: ["n2", "n3"] }, "would be unreachable"],
    ["file system name", { fileSystem: "other" }, "it defines pvfs2-fs"],
    ["type of the disks", { fstype: "xfs" }, "server0_fs has fstype=ext4"],
    ["fence agent", { fenceDevices: [{ ...pdu(OUTLETS), agent: "fence_apc" }] }, "another name"],
  ])("another %s", (_, change, want) => expect(apply(change).refused).toContain(want));

  test("without the file, servers that may have storage get no new id", () => {
    const empty = emptyCib().root;
    expect(apply({}, { conf: null, records: [], isNew: true }).refused).toContain("a new id");
    expect(apply({}, { conf: null, root: empty, records: ["10.0.0.2:3334"] }).refused).toContain(
      "--new",
    );
    expect(apply({}, { conf: null, root: empty, isNew: true }).refused).toBe("");
  });

  test("an outdated file does not give a server new handles", () => {
    expect(apply(THREE, { root: generated(described(THREE)) }).refused).toContain("server2_daemon");
    const records = [...RECORDS, "server2_daemon"];
    expect(apply(THREE, { root: apply(THREE).root, records }).refused).toContain("is outdated");
  });
});

describe("a new server", () => {
  const grown = described(THREE).fileSystems[0]!;
  const roles = (root: XmlElement) =>
    [0, 1, 2].map((at) => meta(root, `server${at}_daemon`, "target-role"));
  const counts = (root: XmlElement) =>
    [0, 1, 2].map((at) => String(serverCountOf({ root }, `server${at}_daemon`)));
  const hold = (root: XmlElement) => changed(root, holdIntents({ root }, grown));
  const release = (root: XmlElement, count: number) =>
    changed(root, releaseIntents({ root }, grown, count));
  const defined = apply(THREE).root;

  test("is defined with its daemon held, and can be corrected until it has run", () => {
    expect([roles(defined), counts(defined)]).toEqual([
      [null, null, "STOPPED"],
      ["2", "2", "3"],
    ]);
    expect(apply(THREE, { root: defined }).changes).toEqual([]);
    const servers = [server(1), server(2), server(3, { device: "LABEL=x", ...METADATA })];
    const { root, changes } = apply({ ...THREE, servers }, { root: defined });
    expect(changes).toEqual([expect.stringMatching(/^group server2: .*server2_fs device/)]);
    expect(findResource(root, "server2")!.children.map((one) => one.attributes["id"])).toEqual([
      "server2_address",
      "server2_fs",
      "server2_metadata",
      "server2_daemon",
    ]);
    expect(apply({}, { root: defined }).refused).toContain("quorate resource delete server2");
  });

  test("runs the same programs as the others", () => {
    const installation = { daemon: "/opt/server", checkutil: "/opt/check", accept_lmdb: "true" };
    const root = changed(APPLIED, update("server0_daemon", { ...installation, pidfile: "/run/0" }));
    const { parameters } = clusterParts(apply(THREE, { root })).daemons.at(-1)!;
    expect(Object.fromEntries(parameters)).toMatchObject(installation);
    expect(parameters.has("pidfile")).toBe(false);
  });

  test("a release restores each role, also after a repeated hold", () => {
    const root = changed(defined, [
      metaIntent(["server0_daemon"], ["target-role", "Started"]),
      metaIntent(["server1_daemon"], ["target-role", "Stopped"]),
    ]);
    const held = hold(hold(root));
    expect([roles(held), counts(held)]).toEqual([
      ["STOPPED", "Stopped", "STOPPED"],
      ["3", "3", "3"],
    ]);
    expect(apply(THREE, { root: held }).changes).toEqual([]);
    expect(roles(release(held, 3))).toEqual(["Started", "Stopped", null]);
    expect(changesBetween(root, release(held, 2))).toEqual([]);
  });

  test("a server that is disabled during the outage stays disabled", () => {
    const held = changed(hold(defined), [
      metaIntent(["server1_daemon"], ["target-role", "Stopped"]),
    ]);
    expect(roles(release(held, 3))).toEqual([null, "Stopped", null]);
  });

  test.each([
    ["as generated", (text: string) => text],
    ["with CRLF", (text: string) => text.replaceAll("\n", "\r\n")],
    [
      "with edits",
      (text: string) =>
        text.replace("none", "server # mine").replace("</Aliases>", " </ALIASES> # end"),
    ],
  ])("only adds lines to a file %s", (_, variant) => {
    const layout = keptLayout(grown, { name: "", text: variant(CONF) }).value;
    expect(withAddedServers(variant(CONF), grown, layout)).toBe(
      variant(generateConf(grown, layout, 100_000)),
    );
  });

  test("needs the outage even if the file was extended by hand", () => {
    const conf = withAddedServers(CONF, grown, keptLayout(grown, { name: "", text: CONF }).value);
    for (const root of [APPLIED, GENERATED, defined])
      expect(apply(THREE, { conf, root }).plans[0].joining).toEqual(["server2_daemon"]);
  });
});

test("the retry limit only rises", () => {
  expect(withLastingRetries(CONF, 50_000)).toBe(CONF);
  expect(withLastingRetries(CONF, 200_000)).toBe(generateConf(FIRST, newLayout(FIRST), 200_000));
});
