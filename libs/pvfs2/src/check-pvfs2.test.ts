import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { checkNodeSetup, readSetup, setupFilesOf } from "./check-node-setup.ts";
import { checkPvfs2 } from "./check-pvfs2.ts";
import type { FailoverTime } from "./check-retries.ts";
import { type ConfFile, readPvfs2Config } from "./pvfs2-config.ts";
import { mountPointsOf, twinsOf } from "./related-resources.ts";

/** A valid file system with two servers. Each test changes one detail. */
const GOOD = `<Defaults>
  ClientRetryLimit 480
  ClientRetryDelayMilliSecs 250
  ClientJobBMITimeoutSecs 30
  ClientJobFlowTimeoutSecs 30
  TCPBindSpecific yes
</Defaults>
<Aliases>
  Alias v1 tcp://10.0.0.1:3334
  Alias v2 tcp://virtualnode2:3334
</Aliases>
<ServerOptions>
  Server v1
  DataStorageSpace /san/1/data
  MetadataStorageSpace /san/1/meta
</ServerOptions>
<ServerOptions>
  Server v2
  StorageSpace /san/2/
</ServerOptions>
<Filesystem>
  Name pvfs2-fs
  <StorageHints>
    TroveSyncMeta yes
    TroveSyncData YES
  </StorageHints>
</Filesystem>
`;

const primitive = (
  id: string,
  type: string,
  parameters: Readonly<Record<string, string>>,
): string =>
  `<primitive id="${id}" class="ocf" provider="x" type="${type}"><instance_attributes id="${id}-i">${Object.entries(
    parameters,
  )
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
    .join("")}</instance_attributes></primitive>`;

const group = (at: number): string => `<group id="g${at}">
${primitive(`ip${at}`, "IPaddr2", { ip: `10.0.0.${at}` })}
${primitive(`fs${at}`, "Filesystem", { device: `/dev/lun${at}`, directory: `/san/${at}` })}
${primitive(`pvfs${at}`, "PVFS2", { alias: `v${at}`, ip: `10.0.0.${at}` })}
</group>`;

const CLUSTER = `${group(1)}\n${group(2)}`;

interface Given {
  readonly conf?: string;
  readonly more?: readonly ConfFile[];
  readonly resources?: string;
  readonly constraints?: string;
  readonly budget?: FailoverTime;
  /** The addresses of each name, separated by spaces. Other names get no answer. */
  readonly hosts?: Readonly<Record<string, string>>;
}

const HOSTS: Readonly<Record<string, string>> = { virtualnode2: "10.0.0.2" };

function cibOf({ resources, constraints = "" }: Given) {
  const xml = `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
<configuration><crm_config/><nodes/><resources>${resources ?? CLUSTER}</resources>
<constraints>${constraints}</constraints></configuration><status/></cib>`;
  const parsed = parseCib(xml);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return parsed.value.cib;
}

function check(given: Given) {
  const { conf = GOOD, more = [], hosts = HOSTS } = given;
  return checkPvfs2(readPvfs2Config([{ name: "fs.conf", text: conf }, ...more]), {
    cib: cibOf(given),
    budget: given.budget ?? { resource: "g1", maxMs: 100_000 },
    addressesOf: (host) => hosts[host]?.split(" ").filter(Boolean) ?? null,
  });
}

function checkNode(cib: ReturnType<typeof cibOf>, files: Readonly<Record<string, string>>) {
  return checkNodeSetup(cib, readSetup(cib, new Map(Object.entries(files))), () => ["10.0.0.2"]);
}

function linesOf({ findings }: Pick<ReturnType<typeof check>, "findings">): string {
  return findings
    .map(({ severity, file, line, message, instead }) =>
      [`${file ?? "cib"}:${line} ${severity}: ${message}`, ...instead].join("\n > "),
    )
    .join("\n");
}

test("a valid configuration has no findings and nothing unchecked", () => {
  expect(check({})).toMatchObject({ findings: [], unchecked: [] });
});

/** `change` holds the text to replace and its replacement. */
test.each([
  {
    name: "the client timeout that 0.5.0 generated",
    change: ["ClientJobBMITimeoutSecs 30", "ClientJobBMITimeoutSecs 5"],
    want: /^fs\.conf:4 warning: clients wait only 5s .*\n > ClientJobBMITimeoutSecs 30$/,
  },
  {
    name: "data that is not synchronized",
    change: ["TroveSyncData YES", "TroveSyncData no"],
    want: /^fs\.conf:25 error: writes are acknowledged before they are on the disk.*\n > TroveSyncData yes$/,
  },
  {
    name: "metadata that is not synchronized, in another letter case",
    change: ["TroveSyncMeta yes", "trovesyncmeta No"],
    want: /^fs\.conf:24 error: changes of names and attributes are .*\n > TroveSyncMeta yes$/,
  },
  {
    name: "a value that pvfs2-server does not accept",
    change: ["TroveSyncMeta yes", "TroveSyncMeta on"],
    want: /^fs\.conf:24 error: pvfs2-server will not start: TroveSyncMeta must be yes or no, not "on"/,
  },
  {
    name: "without the option pvfs2-server synchronizes",
    change: ["TroveSyncMeta yes", ""],
    want: /^$/,
  },
  {
    name: "an option in the wrong section",
    change: ["  TCPBindSpecific yes", "  TCPBindSpecific yes\nTroveSyncData yes"],
    want: /^fs\.conf:7 error: TroveSyncData is in <defaults>.* move it to <StorageHints> within/,
  },
  {
    name: "servers that bind all addresses",
    change: ["  TCPBindSpecific yes\n", ""],
    want: /^fs\.conf:1 error: v1 binds its port on all addresses, so no other server.*\n > TCPBindSpecific yes$/,
  },
  {
    name: "one server that binds all addresses",
    change: ["  Server v2", "  Server v2\n  TCPBindSpecific no"],
    want: /^fs\.conf:19 error: v2 binds its port on all addresses/,
  },
  {
    name: "two servers with one storage space",
    change: ["StorageSpace /san/2/", "StorageSpace /san/1//data"],
    want: /^fs\.conf:14 error: v1 and v2 keep their data in \/san\/1\/data: /,
  },
  {
    name: "a storage space that does not fail over",
    change: ["/san/1/meta", "/san/10/meta"],
    want: /^fs\.conf:15 error: no Filesystem resource mounts a file system that holds \/san\/10\/meta: after a failover, v1 would not find its data$/,
  },
  {
    name: "a storage space that another group mounts",
    change: ["/san/1/meta", "/san/2/meta"],
    want: /^fs\.conf:15 error: pvfs1 needs fs2, which is not in its group/,
  },
  {
    name: "an alias with the address of a node",
    change: ["tcp://10.0.0.1:3334", "tcp://10.0.0.101:3334"],
    want: /^fs\.conf:9 error: v1 is 10\.0\.0\.101, port 3334, and pvfs1 has ip 10\.0\.0\.1 and port 3334\n > Alias v1 tcp:\/\/10\.0\.0\.1:3334$/,
  },
  {
    name: "an alias with another port",
    change: ["virtualnode2:3334", "virtualnode2:3335"],
    want: /^fs\.conf:10 error: v2 is virtualnode2 \(10\.0\.0\.2\), port 3335, .*\n > Alias v2 tcp:\/\/virtualnode2:3334$/,
  },
  {
    name: "a server that the cluster does not start",
    change: ["</Aliases>", "Alias v3 tcp://10.0.0.3:3334\n</Aliases>"],
    want: /^fs\.conf:11 error: no IPaddr2 resource brings up 10\.0\.0\.3: the address stays on its node/,
  },
  {
    name: "a resource whose server is not configured",
    change: ["Alias v2 tcp://virtualnode2:3334", "Alias V2 tcp://virtualnode2:3334"],
    want: /^fs\.conf:10 error: no PVFS2 resource starts V2: it does not fail over\nfs\.conf:18 error: pvfs2-server will not start: Server refers to "v2", which is not an Alias\ncib:\d+ error: pvfs2 starts the server v2, which is not in the PVFS2 configuration$/,
  },
  {
    name: "a file system that the agent does not monitor",
    change: ["Name pvfs2-fs", "Name orangefs"],
    want: /^cib:\d+ error: pvfs1 monitors the file system pvfs2-fs, but its server has only orangefs.* Run: quorate resource update pvfs1 fsname=orangefs\ncib:\d+ error: pvfs2 /,
  },
  {
    name: "clients that give up too early",
    change: ["ClientRetryLimit 480", "ClientRetryLimit 40"],
    want: /^fs\.conf:2 warning: clients may give up after 10s \(40 retries, 250ms apart\), and a failover of g1 may take 1m40s: .*\n > ClientRetryLimit 440$/,
  },
  {
    name: "clients that give up too early, by default",
    change: ["  ClientRetryLimit 480\n  ClientRetryDelayMilliSecs 250\n", ""],
    want: /^fs\.conf:1 warning: clients may give up after 10s /,
  },
  {
    name: "clients that mistake a busy server for a lost one",
    change: [
      "480\n  ClientRetryDelayMilliSecs 250\n  ClientJobBMITimeoutSecs 30",
      "60\n  ClientRetryDelayMilliSecs 2000\n  ClientJobBMITimeoutSecs 1",
    ],
    want: /^fs\.conf:2 warning: clients may give up after 1m0s .*\n > ClientRetryLimit 440\n > ClientRetryDelayMilliSecs 250\n > ClientJobBMITimeoutSecs 30\nfs\.conf:3 advice: /,
  },
  {
    name: "clients that retry too rarely get a limit that fits the new delay",
    change: ["480\n  ClientRetryDelayMilliSecs 250", "60\n  ClientRetryDelayMilliSecs 2000"],
    want: /^fs\.conf:3 advice: clients retry a lost server only every 2s.*\n > ClientRetryLimit 440\n > ClientRetryDelayMilliSecs 250$/,
  },
  {
    name: "clients that wait for an answer that never comes",
    change: ["ClientJobBMITimeoutSecs 30", "ClientJobBMITimeoutSecs 300"],
    want: /^fs\.conf:4 advice: a client that is waiting for an answer .* waiting for 5m0s\n > ClientJobBMITimeoutSecs 30$/,
  },
  {
    name: "clients that wait for data forever",
    change: ["ClientJobFlowTimeoutSecs 30", "ClientJobFlowTimeoutSecs -1"],
    want: /^fs\.conf:5 advice: a client that is waiting for data .* forever\n > ClientJobFlowTimeoutSecs 30$/,
  },
] as const)("$name", ({ change: [old, now], want }) => {
  expect(GOOD).toContain(old);
  expect(linesOf(check({ conf: GOOD.replace(old, now) }))).toMatch(want);
});

test("reports an address that no resource brings up", () => {
  const resources = CLUSTER.replace('type="IPaddr2"', 'type="Dummy"');
  expect(linesOf(check({ resources }))).toBe(
    "fs.conf:9 error: no IPaddr2 resource brings up 10.0.0.1, on which pvfs1 listens",
  );
});

const UNGROUPED = CLUSTER.replaceAll(/<\/?group[^>]*>/g, "");
const bind = (rsc: string, to: string, score = "INFINITY"): string =>
  `<rsc_colocation id="${rsc}-with-${to}" rsc="${rsc}" with-rsc="${to}" score="${score}"/>`;
const order = (first: string, next: string, more = ""): string =>
  `<rsc_order id="${first}-then-${next}" first="${first}" then="${next}" ${more}/>`;
const forBoth = (make: (at: number) => string): string => make(1) + make(2);
const COLOCATED = forBoth((at) => bind(`pvfs${at}`, `fs${at}`) + bind(`fs${at}`, `ip${at}`));

test("colocations and orders count as a group does", () => {
  const resources = UNGROUPED;
  expect(linesOf(check({ resources }))).toMatch(/pvfs1 needs ip1, which is not in its group/);
  expect(linesOf(check({ resources, constraints: COLOCATED }))).toContain(
    "pvfs1 needs fs1, but may start before it. Run: quorate constraint order fs1 then pvfs1",
  );
  const orders = forBoth((at) => order(`ip${at}`, `fs${at}`) + order(`fs${at}`, `pvfs${at}`));
  const constraints = COLOCATED + orders;
  expect(check({ resources, constraints })).toMatchObject({ findings: [], unchecked: [] });
});

const orderSet = (more: string): string =>
  `<rsc_order id="set"><resource_set id="s" ${more}><resource_ref id="fs1"/><resource_ref id="pvfs1"/></resource_set></rsc_order>`;

test.each([
  { name: "a mandatory order", constraints: order("fs1", "pvfs1"), isOrdered: true },
  { name: "a sequential set", constraints: orderSet(""), isOrdered: true },
  { name: "a parallel set", constraints: orderSet('sequential="false"'), isOrdered: false },
  {
    name: "an optional order",
    constraints: order("fs1", "pvfs1", 'kind="Optional"'),
    isOrdered: false,
  },
  {
    name: "an order with score 0",
    constraints: order("fs1", "pvfs1", 'score="0"'),
    isOrdered: false,
  },
  { name: "the reverse order", constraints: order("pvfs1", "fs1"), isOrdered: false },
  { name: "no order", constraints: "", isOrdered: false },
])("a group with ordered=false and $name", ({ constraints, isOrdered }) => {
  const meta =
    '<meta_attributes id="m"><nvpair id="o" name="ordered" value="false"/></meta_attributes>';
  const resources = CLUSTER.replace('<group id="g1">', `$&${meta}`);
  expect(linesOf(check({ resources, constraints })).includes("pvfs1 needs fs1")).toBe(!isOrdered);
});

test("a daemon before its disk is reported once", () => {
  const resources = CLUSTER.replace(/(<primitive id="fs1".*)\n(.*)/, "$2\n$1");
  expect(linesOf(check({ resources }))).toMatch(
    /^cib:\d+ error: pvfs1 needs fs1, but may start before it\. Put it after fs1 in the group g1.*$/,
  );
});

function withParameter(
  name: string,
  values: Readonly<Record<string, string>>,
  resources = CLUSTER,
): string {
  return Object.entries(values).reduce(
    (text, [id, value]) =>
      text
        .replace(new RegExp(`<nvpair id="${id}-${name}"[^>]*>`), "")
        .replace(`id="${id}-i">`, `$&<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`),
    resources,
  );
}

test.each([
  ["device", { fs2: "/dev//lun1" }, "fs1 and fs2 both mount /dev/lun1"],
  ["device", { fs1: "-L a", fs2: "/dev/disk/by-label/a" }, "fs1 and fs2 both mount LABEL=a"],
  ["directory", { fs2: "/san/1/" }, "fs1 and fs2 both mount a disk on /san/1"],
  ["pidfile", { pvfs1: "/run/p", pvfs2: "/run/p" }, "pvfs1 and pvfs2 both use the pid file /run/p"],
  ["alias", { pvfs2: "v1" }, "pvfs1 and pvfs2 both start the server v1"],
  ["ip", { pvfs2: "10.0.0.1" }, "pvfs1 and pvfs2 both have the address 10.0.0.1:3334"],
])("one %s for two servers is an error: %o", (name, values, want) => {
  expect(linesOf(check({ resources: withParameter(name, values) }))).toContain(`error: ${want}`);
});

test("two servers may mount one network file system", () => {
  const same = withParameter("device", { fs1: "nas:/a", fs2: "nas:/a" });
  const resources = withParameter("fstype", { fs1: "nfs", fs2: "nfs" }, same);
  expect(check({ resources }).findings).toStrictEqual([]);
});

test("a server's mount points are those of its group and its colocations", () => {
  const mount = (id: string): string => primitive(id, "Filesystem", { directory: `/${id}` });
  const resources = `${CLUSTER}${mount("tied")}${mount("loose")}<clone id="c">${mount("all")}</clone>`;
  const constraints =
    bind("tied", "ip1") + bind("loose", "g1", "100") + forBoth((at) => bind(`g${at}`, "c"));
  const cib = cibOf({ resources, constraints });
  expect(["pvfs1", "pvfs2", "gone"].map((id) => mountPointsOf(cib, id))).toStrictEqual([
    ["/san/1", "/tied", "/all"],
    ["/san/2", "/all"],
    [],
  ]);
});

test("a resource that was corrected or deleted still learns of its possible twins", () => {
  const cib = cibOf({ resources: CLUSTER });
  expect(twinsOf(cib, "pvfs2")).toStrictEqual(["pvfs1"]);
  expect(twinsOf(cib, "gone")).toStrictEqual(["pvfs1", "pvfs2"]);
});

test("a node checks each resource against its own file", () => {
  const files = withParameter("fsconfig", { pvfs1: "/a.conf", pvfs2: "b.conf" });
  const cib = cibOf({ resources: withParameter("fsname", { pvfs2: "other" }, files) });
  expect(setupFilesOf(cib)).toStrictEqual(["/a.conf", "/b.conf"]);
  const faultsWith = (other: string) =>
    checkNode(cib, { "/a.conf": GOOD, "/b.conf": other }).faults;
  const renamed = GOOD.replace("Name pvfs2-fs", "Name other");
  expect(faultsWith(renamed)).toStrictEqual([]);
  expect(faultsWith(renamed.replace("Data YES", "Data no"))).toStrictEqual([
    expect.stringMatching(/^\/b\.conf: writes are acknowledged .*\. Set: TroveSyncData yes$/),
  ]);
});

test.each([
  { name: "a comment", change: ["<Aliases>", "# mine\n<Aliases>"], isSame: true },
  { name: "a log file", change: ["Server v1", "Server v1\nLogFile /x"], isSame: true },
  { name: "an address", change: ["10.0.0.1:", "10.0.0.9:"], isSame: false },
  { name: "a path", change: ["/san/1/data", "/san/1/old"], isSame: false },
  {
    name: "a range",
    change: ["<StorageHints>", "<DataHandleRanges>\nRange v1 4-9\n</DataHandleRanges>\n$&"],
    isSame: false,
  },
] as const)(
  "files that differ in $name have the same layout: $isSame",
  ({ change: [old, now], isSame }) => {
    const cib = cibOf({ resources: withParameter("fsconfig", { pvfs1: "/a", pvfs2: "/a" }) });
    const layoutOf = (text: string) => checkNode(cib, { "/a": text }).layouts[0]!.layout;
    expect(layoutOf(GOOD) === layoutOf(GOOD.replace(old, now))).toBe(isSame);
  },
);

const withMetadata = (...aliases: readonly string[]): string => {
  const ranges = aliases.map((alias, at) => `Range ${alias} ${at}1-${at}9\n`).join("");
  return GOOD.replace("<StorageHints>", `<MetaHandleRanges>\n${ranges}</MetaHandleRanges>\n$&`);
};

test.each([
  { found: "", want: 'does not resolve: add "10.0.0.2 virtualnode2" to /etc/hosts' },
  { found: "10.0.0.1", want: "resolves to 10.0.0.1, not to its virtual address: make" },
  { found: "10.0.0.2 127.0.1.1", want: "resolves to 127.0.1.1, not to its virtual address" },
])("a name with the addresses [$found] is one error", ({ found, want }) => {
  expect(check({ hosts: { virtualnode2: found } }).findings).toMatchObject([
    { severity: "error", line: 10, message: expect.stringContaining(want) },
  ]);
});

test.each([
  { name: "a data server needs no peer", conf: withMetadata("v2"), want: [["pvfs2"], []] },
  { name: "a metadata server does", conf: withMetadata("v1", "v2"), want: [["pvfs2"], ["pvfs1"]] },
  {
    name: "a server that binds all addresses starts without its own name",
    conf: withMetadata("v1").replace("Server v2", "$&\nTCPBindSpecific no"),
    want: [[], ["pvfs1"]],
  },
])("a missing name: $name", ({ conf, want }) => {
  const { faults } = check({ conf, hosts: { virtualnode2: "" } }).names;
  expect(faults.flatMap(({ failing, isolated }) => [failing, isolated])).toStrictEqual(want);
});

test("a server that cannot bind fails, whatever other names it lacks", () => {
  const conf = withMetadata("v1", "v2").replace("10.0.0.1:", "virtualnode1:");
  const { faults } = check({ conf, hosts: { virtualnode1: "", virtualnode2: "" } }).names;
  expect(faults).toMatchObject([
    { failing: ["pvfs1"], isolated: [] },
    { failing: ["pvfs2"], isolated: [] },
  ]);
});

test("a mistyped ip is not blamed on a name that leads to the group's address", () => {
  const resources = CLUSTER.replace(/(id="pvfs2-ip".*?)10\.0\.0\.2/, "$110.0.0.9");
  const found = check({ resources });
  expect(found.names.faults).toStrictEqual([]);
  expect(linesOf(found)).toContain("v2 is virtualnode2 (10.0.0.2), port 3334, and pvfs2 has ip");
});

test("a host name without an answer is reported as unchecked", () => {
  const { findings, unchecked } = check({ hosts: {} });
  expect([findings, unchecked]).toStrictEqual([
    [],
    ["whether host names resolve to the virtual addresses: no answer for virtualnode2"],
  ]);
});

test("lists the checks that were skipped without a CIB", () => {
  const config = readPvfs2Config([{ name: "fs.conf", text: GOOD }]);
  const { findings, unchecked } = checkPvfs2(config, {
    cib: null,
    budget: null,
    addressesOf: () => ["10.0.0.2"],
  });
  expect([findings, unchecked.length]).toStrictEqual([[], 3]);
});

/** PVFS2 2.6 has one file per server, named in the server's resource. */
const OLD_FORM = GOOD.replaceAll(/<ServerOptions>[^]*?<\/ServerOptions>\n/g, "");
const serverFile = (at: number, host: string): ConfFile => ({
  name: `conf/server.conf-v${at}`,
  text: `StorageSpace /san/${at}/pvfs2\nHostID "tcp://${host}:3334"\n`,
});
const oldResources = CLUSTER.replaceAll(
  /name="alias" value="v(\d)"/g,
  'name="serverconfig" value="/etc/server.conf-v$1"',
);

test("accepts PVFS2 2.6 files in any order", () => {
  const more = [serverFile(2, "virtualnode2"), serverFile(1, "10.0.0.1")];
  const given = { conf: OLD_FORM, more, resources: oldResources };
  expect(check(given)).toMatchObject({ findings: [], unchecked: [] });
  expect(check({ ...given, hosts: {} }).findings, "found by its file").toStrictEqual([]);
  const moved = more.map((file) => ({ ...file, text: file.text.replace("/san/1", "/data") }));
  expect(linesOf(check({ ...given, more: moved }))).toMatch(
    /^conf\/server\.conf-v1:1 error: no Filesystem resource mounts a file system that holds \/data\/pvfs2:/,
  );
});

test("PVFS2 2.6: reports a server without a file, and a file without a server", () => {
  const more = [serverFile(1, "10.0.0.1"), serverFile(3, "elsewhere")];
  const found = check({ conf: OLD_FORM, more, resources: oldResources });
  expect(linesOf(found)).toBe(
    "conf/server.conf-v3:2 error: no alias of fs.conf has the address tcp://elsewhere:3334",
  );
  expect(found.unchecked).toStrictEqual(["the storage of v2: also pass each server's server.conf"]);
});

test.each([
  {
    name: "an empty file",
    text: "",
    want: /^x:null error: there is neither <Aliases> nor <Filesystem>/,
  },
  {
    name: "a CIB",
    text: "<cib>\n<configuration>\n</cib>",
    want: /^x:null error: there is neither/,
  },
  {
    name: "no servers",
    text: "<Filesystem>\n</Filesystem>",
    want: /^x:null error: there are no servers/,
  },
  {
    name: "an alias without an address",
    text: "<Aliases>\nAlias v1\n</Aliases>",
    want: /^x:2 error: an alias needs/,
  },
])("rejects input that is not a configuration: $name", ({ text, want }) => {
  const config = readPvfs2Config([{ name: "x", text }]);
  expect(linesOf(checkPvfs2(config, { cib: null, budget: null }))).toMatch(want);
});
