/** Which set-ups of PostgreSQL are faults. The server nN has the address 10.0.0.N. */
import { expect, test } from "vitest";
import type { AccessRule, ServerFacts } from "./copy-facts.ts";
import { inspectCopies } from "./inspect-copies.ts";
import type { ReadCopy } from "./judge-copies.ts";

const MASKS = { 24: "255.255.255.0", 32: "255.255.255.255" };
const FLOATING = "host replication all 10.0.0.100/32 reject";
const SUBNET = "host replication r 10.0.0.0/24 trust";

function rules(...lines: readonly string[]): Pick<ServerFacts, "accessRules"> {
  const accessRules = ["local all all - peer", ...lines].map((text, at): AccessRule => {
    const [type, database, user, network, method] = text.split(" ");
    const [address, prefix] = network.split("/");
    const from = { address: address === "-" ? null : address, netmask: MASKS[prefix] ?? null };
    const names = { databases: [database], users: [user] };
    return { line: at + 1, type, ...names, ...from, method, options: "" };
  });
  return { accessRules };
}

/** n1 is the primary, and has the floating address and a second network. */
function copy(n: number, changes: Partial<ServerFacts>, login = {}): ReadCopy {
  const networks = [`10.0.0.${n}/24`, ...(n === 1 ? ["10.0.0.100/24", "10.9.0.1/24"] : [])];
  const standbys = [2, 3].map((one) => ({ name: `n${one}`, user: "r", address: `10.0.0.${one}` }));
  const server: ServerFacts = {
    version: "15",
    installedVersion: "15",
    startFaults: [],
    pendingRestart: [],
    settings: {},
    overrides: {},
    synchronousNames: ["n1", "n2", "n3"],
    listenAddresses: ["*"],
    hasSsl: false,
    certificate: null,
    accessFile: "hba",
    ...rules(FLOATING, SUBNET),
    rolesWithPassword: ["r"],
    agent: { user: "postgres", address: null },
    login: {
      user: "r",
      hosts: ["10.0.0.100"],
      sslMode: "",
      hasPassword: false,
      networks,
      ...login,
    },
    standbys: n === 1 ? standbys : [],
    ...changes,
  };
  const reading = { kind: "read", isPrimary: n === 1, facts: { server } } as const;
  return { resource: "dbs", primitive: "db", node: `n${n}`, reading };
}

function faultsOf(copies: readonly ReadCopy[], kinds: RegExp): string[] {
  return inspectCopies(copies).flatMap(({ node, faults }) =>
    faults.filter(({ kind }) => kinds.test(kind)).map(({ cause }) => `${node}: ${cause}`),
  );
}

const only = (...addresses: string[]) =>
  rules(...addresses.map((address) => `host replication r ${address} trust`));
const NO_LINE = "hba has no line for replication as r from";
const EXPIRED = { path: "crt", until: "2020-01-01", state: "expired" } as const;

test.each([
  ["the recipe", {}, {}, null],
  ["a line for each peer", only("10.0.0.1/32", "10.0.0.3/32"), {}, null],
  ["host names", only("n1", "n3.example"), {}, null],
  ["a group of roles", rules("host replication +g samenet trust"), {}, null],
  ["a rejected name", rules("host replication all other reject", SUBNET), {}, null],
  ["a password for a host name", rules("host replication all backup md5", SUBNET), {}, null],
  ["a password for a group", rules("host replication +g all md5", SUBNET), {}, null],
  ["only a password for a group", rules("host replication +g all md5"), {}, "line 2 needs a"],
  ["no line", rules(FLOATING), {}, `${NO_LINE} n1 (10.0.0.1)`],
  ["only all databases", rules("host all all all trust"), {}, `${NO_LINE} n1`],
  ["another role", rules("host replication x all trust"), {}, `${NO_LINE} n1`],
  ["a missing peer", only("10.0.0.1/32"), {}, `${NO_LINE} n3 (10.0.0.3)`],
  ["a missing host name", only("n3"), {}, `${NO_LINE} n1`],
  ["unused addresses", only("10.0.0.100/32", "10.9.0.1/32", "10.0.0.3/32"), {}, `${NO_LINE} n1`],
  ["an earlier rejection", rules("host replication all all reject", SUBNET), {}, "line 2 rejects"],
  ["hostssl without SSL", rules("hostssl replication r all trust"), {}, NO_LINE],
  ["hostssl with SSL", { ...rules("hostssl replication r all trust"), hasSsl: true }, {}, null],
  ["no SSL for a standby that needs it", {}, { sslMode: "require" }, "ssl=off"],
  ["an expired certificate", { hasSsl: true, certificate: EXPIRED }, {}, null],
  ["one that is verified", { hasSsl: true, certificate: EXPIRED }, { sslMode: "verify-ca" }, "crt"],
  ["a password that only it asks for", rules("host replication r all md5"), {}, "needs a password"],
  ["a password that all have", rules("host replication r all md5"), { hasPassword: true }, null],
  ["its own address only", { listenAddresses: ["localhost", "10.0.0.2"] }, {}, "lacks 10.0.0.100"],
  ["the floating address", { listenAddresses: ["10.0.0.100"] }, {}, null],
  ["wrong standby names", { synchronousNames: ["n2", "x"] }, {}, "has none of the other"],
  ["only its peers as standbys", { synchronousNames: ["n1", "n3"] }, {}, null],
])("admission on a standby with %s", (_name, changes, login, want) => {
  const peer = (n: number) => copy(n, { hasSsl: true }, login);
  const copies = [peer(1), copy(2, changes), peer(3)];
  const found = faultsOf(copies, /access/);
  expect(found).toEqual(want === null ? [] : [expect.stringContaining(want)]);
  expect(found.filter((text) => !text.startsWith("n2"))).toEqual([]);
});

test.each([
  ["a setting", { settings: { work_mem: "a" } }, ["n1: work_mem"]],
  ["a setting of the node", { settings: { primary_conninfo: "a", ssl_cert_file: "b" } }, []],
  ["a restart to come", { settings: { a: "a" }, pendingRestart: ["a"] }, []],
  ["ALTER SYSTEM", { settings: { a: "a" }, overrides: { a: "a" } }, ["n1: a"]],
  ["no synchronous standby", { synchronousNames: [] }, ["n1: synchronous_standby_names"]],
  ["a rule for clients", rules(FLOATING, SUBNET, "host all all all md5"), ["n1: pg_hba.conf"]],
  ["other addresses of standbys", only("10.0.0.2/32", "10.0.0.3/32"), []],
])("the minority differs: %s", (_name, changes, want) => {
  expect(faultsOf([copy(1, changes), copy(2, {}), copy(3, {})], /differs|override/)).toEqual(want);
});

test("a password for a group of roles does not lock the agent out", () => {
  const [peer, group, subnet] = rules("local all +g - md5", SUBNET).accessRules!;
  expect(faultsOf([copy(1, { accessRules: [group!, peer!, subnet!] })], /access/)).toEqual([]);
});

test("a node of release 0.8.0 is neither judged, nor compared with", () => {
  const old = { ...copy(1, {}), reading: { kind: "read", isPrimary: true } } as const;
  expect(inspectCopies([old, copy(2, {}), copy(3, rules())])).toMatchObject([
    { node: "n2", faults: [] },
    { node: "n3", faults: [{ kind: "access" }, { kind: "differs" }] },
  ]);
});
