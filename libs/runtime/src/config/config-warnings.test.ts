import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { problemText } from "./config-problem.ts";
import type { ServiceName } from "./referenced-files.ts";
import { verifyConfig } from "./verify-config.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-files-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

function file(name: string, mode: number): string {
  const path = join(dir, name);
  writeFileSync(path, "only-for-this-test");
  chmodSync(path, mode);
  return path;
}

function problemsOf(service: ServiceName, path: string): string[] {
  const { problems } = verifyConfig({ service, file: path, env: {} });
  return problems.map((problem) => problemText(problem).replaceAll(`${dir}/`, ""));
}

/** Returns the service's warnings, with file and line. */
function warnings(service: ServiceName, changes: readonly [from: string, to: string][]): string[] {
  let text = `cluster: c
node: n1
nodes:
  - name: n1
    address: 10.0.0.1
paths:
  keyFile: ${file("private", 0o600)}
nats:
  servers: [ "nats://10.0.0.1:4222" ]
`;
  for (const [from, to] of changes) text = text.replace(from, to);
  const path = join(dir, "quorate.yaml");
  writeFileSync(path, text);
  return problemsOf(service, path);
}

const SERVICES = ["membership", "policy-engine", "executor", "notifier", "node"] as const;
test.each(SERVICES)("%s: a valid configuration has no warnings", (service) => {
  expect(warnings(service, [])).toEqual([]);
});

test.each<{ name: string; service: ServiceName; from: string; to: string; want: string[] }>([
  {
    name: "a host name as the address of a node",
    service: "membership",
    from: "address: 10.0.0.1",
    to: "address: n1.example.org",
    want: ['quorate.yaml:5: nodes[0].address: "n1.example.org" is a host name; give the numeric'],
  },
  {
    name: "a host name on a link",
    service: "membership",
    from: "nats:",
    to: "membership:\n  links:\n    - name: lan\n      addresses: { n1: san1 }\nnats:",
    want: ['quorate.yaml:11: membership.links[0].addresses.n1: "san1" is a host name; give'],
  },
  {
    name: "a remote control port without TLS",
    service: "policy-engine",
    from: "nats:",
    to: "rpc:\n  listen: n1:7421\nnats:",
    want: [
      'quorate.yaml:9: rpc.listen: "n1" is a host name; give',
      "quorate.yaml:9: rpc.listen: not opened without rpc.tls: anyone who can reach n1:7421 could",
    ],
  },
  {
    name: "a local control port",
    service: "policy-engine",
    from: "nats:",
    to: "rpc:\n  listen: localhost:7421\nnats:",
    want: [],
  },
  {
    name: "a path in the URL of a server",
    service: "executor",
    from: "nats://10.0.0.1:4222",
    to: "nats://10.0.0.1/x:4222",
    want: ['quorate.yaml:9: nats.servers[0]: "nats://10.0.0.1/x:4222" does not have the form'],
  },
  {
    name: "IPv6 and TLS",
    service: "executor",
    from: "nats://10.0.0.1:4222",
    to: "tls://[fd00::1]:4222",
    want: [],
  },
])("$name", ({ service, from, to, want }) => {
  const messages = warnings(service, [[from, to]]);
  expect(messages).toEqual(want.map((text) => expect.stringContaining(text)));
});

test("warns about a world-readable key or password", () => {
  file("open", 0o644);
  const password = file("password", 0o604);
  const messages = warnings("membership", [
    ["/private", "/open"],
    ["nats:\n", `nats:\n  user: u\n  passwordFile: ${password}\n`],
  ]);
  expect(messages).toEqual([
    expect.stringMatching(/^quorate\.yaml:7: paths\.keyFile: every user .* chmod o-rwx open$/),
    expect.stringMatching(/^quorate\.yaml:10: nats\.passwordFile: every .* o-rwx password$/),
  ]);
});

const YAML = `cluster: c
node: n1
nodes: [ { name: n1, address: 10.0.0.1 } ]
nats: { servers: [ "nats://10.0.0.1:4222" ] }
notifier: { sinks: [ { name: a, kind: email, smtp: { host: h }, from: "Zürich <a@b>", to: [ a@b ] }]}
`;

/** Loads the bytes as a configuration file. Returns its first sink and the warnings. */
function loaded(bytes: string | Buffer): unknown {
  const path = join(dir, "saved.yaml");
  writeFileSync(path, bytes);
  const { config } = verifyConfig({ service: "fencing-gateway", file: path, env: {} });
  return [config?.notifier.sinks[0], problemsOf("fencing-gateway", path)];
}

test.each([
  { name: "a byte order mark", bytes: `\ufeff${YAML}` },
  { name: "CRLF", bytes: YAML.replaceAll("\n", "\r\n") },
  { name: "CR alone", bytes: YAML.replaceAll("\n", "\r") },
  { name: "UTF-16", bytes: Buffer.from(`\ufeff${YAML}`, "utf16le") },
])("reads a file with $name correctly", ({ bytes }) => {
  expect(loaded(bytes)).toEqual([expect.objectContaining({ from: "Zürich <a@b>" }), []]);
});

test("refuses a value in Windows-1252, and names its line", () => {
  expect(loaded(Buffer.from(YAML, "latin1"))).toEqual([
    undefined,
    ["saved.yaml:5: has a byte that is not valid UTF-8 text; save the file as UTF-8"],
  ]);
});

test("accepts a comment in Windows-1252", () => {
  const bytes = Buffer.concat([Buffer.from("# Köln\n", "latin1"), Buffer.from(YAML)]);
  expect(loaded(bytes)).toEqual([expect.objectContaining({ from: "Zürich <a@b>" }), []]);
});

test("refuses an endless file, and names the limit", () => {
  expect(problemsOf("node", "/dev/zero")).toEqual([
    "/dev/zero: is larger than the limit of 4 MiB; is it the right file?",
  ]);
});

test.each([
  { name: "too many aliases", list: "*a, ".repeat(101), says: "expanded more than 100 times" },
  { name: "an alias without an anchor", list: "*a, *b", says: "has no anchor" },
])("explains $name", ({ list, says }) => {
  const [, problems] = loaded(`a: &a [1]\nb: [${list}]\n${YAML}`);
  expect(problems).toEqual([expect.stringMatching(new RegExp(`^saved\\.yaml:2: .*${says}`))]);
});

test.each([
  { name: "a tab before a list", from: "nodes: [", to: "nodes:\n\t[", line: 4 },
  { name: "a no-break space", from: "node: ", to: "node:\u00a0", line: 2 },
])("$name is read as spaces, with a warning", ({ from, to, line }) => {
  const [sink, messages] = loaded(YAML.replace(from, to)) as [unknown, string[]];
  expect(sink).toMatchObject({ name: "a" });
  expect(messages).toEqual([expect.stringContaining(`saved.yaml:${line}: has a tab or no-break`)]);
});

test("rejects a tab whose width is ambiguous", () => {
  const [, messages] = loaded(`${YAML}rpc:\n  tls:\n\tlisten: null\n`) as [unknown, string[]];
  expect(messages[0]).toMatch(/^saved\.yaml:8: begins with a tab/);
});
