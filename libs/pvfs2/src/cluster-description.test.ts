import { BUILT_IN_DEVICES } from "@quorate/cib";
import { expect, test } from "vitest";
import { readDescription } from "./cluster-description.ts";

const server = (at: number): Readonly<Record<string, string>> => ({
  node: `n${at}`,
  name: `v${at}`,
  address: `10.0.0.${at}/24`,
  device: `/dev/d${at}`,
  mount: `/san/${at}`,
});
const strip = { name: "pdu", agent: "apc-pdu-snmp", outlets: { n1: "1", n2: ["2", "4"], n3: "3" } };
const good = {
  fileSystem: "pvfs2-fs",
  servers: [server(1), server(2)],
  spares: ["n3"],
  fenceDevices: [strip],
};

function problemsOf(value: unknown): string {
  const read = readDescription(value);
  return read.ok
    ? ""
    : read.error.map(({ path, message }) => `${path.join(".")}: ${message}`).join("\n");
}

test("reads a valid description and joins several outlets into one plug", () => {
  const read = readDescription(good);
  if (!read.ok) throw new Error(problemsOf(good));
  const { fileSystems, devices } = read.value;
  const { port, fstype, servers } = fileSystems[0]!;
  expect([port, fstype, servers[0]?.ip, servers[0]?.prefix]).toStrictEqual([
    3334,
    null,
    "10.0.0.1",
    "24",
  ]);
  expect(devices[0]?.outlets?.get("n2")).toBe("2,4");
});

const withServer = (change: Readonly<Record<string, unknown>>): unknown => ({
  ...good,
  servers: [server(1), { ...server(2), ...change }],
});
const withDevice = (change: Readonly<Record<string, unknown>>): unknown => ({
  ...good,
  fenceDevices: [strip, { name: "bmc", agent: "fence_ipmilan", node: "n1", ...change }],
});

const withMore = (fileSystem: string, change: Readonly<Record<string, unknown>>): unknown => ({
  ...good,
  moreFileSystems: [{ fileSystem, servers: [{ ...server(7), node: "n1", ...change }] }],
});

test.each([...BUILT_IN_DEVICES, "fence_sbd", "external/sbd"])("accepts the driver %s", (agent) => {
  expect(problemsOf(withDevice({ agent }))).toBe("");
});

test.each([
  {
    name: "a disk of another file system",
    value: withMore("home", { metadata: { device: "/dev/d2", mount: "/san/m" } }),
    want: /^moreFileSystems\.0\.servers\.0\.metadata\.device: "\/dev\/d2" is used twice$/,
  },
  {
    name: "an address of another file system",
    value: withMore("home", { address: "10.0.0.1/24" }),
    want: /^moreFileSystems\.0\.servers\.0\.address: "10\.0\.0\.1" is used twice$/,
  },
  {
    name: "two file systems of one name",
    value: withMore("pvfs2-fs", {}),
    want: /^moreFileSystems\.0\.fileSystem: "pvfs2-fs" is used twice$/,
  },
  {
    name: "metadata that is mounted inside the data",
    value: withServer({ metadata: { device: "/dev/m", mount: "/san/2/meta" } }),
    want: /^servers\.1\.metadata\.mount: .* is inside \/san\/2/,
  },
  {
    name: "an empty document",
    value: null,
    want: /^: expected a mapping with fileSystem, servers, fenceDevices$/,
  },
  {
    name: "an unknown key",
    value: { ...good, spare: "n3" },
    want: /^spare: unknown key; expected .*spares/,
  },
  {
    name: "a missing key",
    value: withServer({ extra: "1" }),
    want: /^servers\.1\.extra: unknown key/,
  },
  {
    name: "a string instead of a list",
    value: { ...good, servers: "n1" },
    want: /^servers: expected a list$/,
  },
  {
    name: "an address without a prefix length",
    value: withServer({ address: "10.0.0.2" }),
    want: /^servers\.1\.address: expected a virtual IPv4 address .* got "10\.0\.0\.2"$/,
  },
  {
    name: "an invalid address",
    value: withServer({ address: "10.0.0.256/24" }),
    want: /^servers\.1\.address: /,
  },
  {
    name: "a duplicate address",
    value: withServer({ address: "10.0.0.1/24" }),
    want: /^servers\.1\.address: "10\.0\.0\.1" is used twice$/,
  },
  {
    name: "a mount point within another",
    value: withServer({ mount: "/san/1/b" }),
    want: /^servers\.1\.mount: "\/san\/1\/b" is inside \/san\/1/,
  },
  {
    name: "a value that would inject configuration",
    value: withServer({ mount: "/san/2\nTroveSyncData no" }),
    want: /^servers\.1\.mount: expected a dedicated directory/,
  },
  {
    name: "the node's own name for its address",
    value: withServer({ name: "n2" }),
    want: /^servers\.1\.name: "n2" is a node/,
  },
  {
    name: "an invalid port",
    value: { ...good, port: "70000" },
    want: /^port: expected a TCP port up to 65535, got 70000$/,
  },
  {
    name: "a spare with a server",
    value: { ...good, spares: ["n3", "n1"] },
    want: /^spares\.1: "n1" already runs a server/,
  },
  {
    name: "a single node",
    value: {
      ...good,
      servers: [server(1)],
      spares: [],
      fenceDevices: [{ ...strip, outlets: { n1: "1" } }],
    },
    want: /^spares: n1 is the only node/,
  },
  {
    name: "a node without a fence device",
    value: { ...good, spares: ["n3", "n4"] },
    want: /^fenceDevices: no device can fence n4/,
  },
  {
    name: "an outlet shared by two nodes",
    value: { ...good, fenceDevices: [{ ...strip, outlets: { n1: "1", n2: "2", n3: ["3", "1"] } }] },
    want: /^fenceDevices\.0\.outlets\.n3: outlet 1 already powers n1$/,
  },
  {
    name: "a device for an unknown node",
    value: withDevice({ node: "n9" }),
    want: /^fenceDevices\.1\.node: "n9" is neither/,
  },
  {
    name: "a device without outlets or node",
    value: withDevice({ node: undefined }),
    want: /^fenceDevices\.1\.node: expected|^fenceDevices\.1: needs either outlets/,
  },
  {
    name: "an unknown agent",
    value: withDevice({ agent: "ipmi" }),
    want: /^fenceDevices\.1\.agent: expected an agent listed in docs\/fencing\.md/,
  },
  ...["/var", "/etc/pvfs2", "/var/./lib", "/usr"].map((mount) => ({
    name: `the mount point ${mount}`,
    value: withServer({ mount }),
    want: /^servers\.1\.mount: .* expected a dedicated directory/,
  })),
  {
    name: "a generated parameter",
    value: withDevice({ parameters: { pcmk_host_map: "n1:1" } }),
    want: /^fenceDevices\.1\.parameters\.pcmk_host_map: must not be set: it is generated/,
  },
])("rejects $name", ({ value, want }) => {
  expect(problemsOf(value)).toMatch(want);
});

test("reports all problems at once", () => {
  const value = { ...good, fileSystem: "", servers: [{ ...server(1), node: "N 1", mount: "san" }] };
  expect(problemsOf(value).split("\n")).toHaveLength(3);
});
