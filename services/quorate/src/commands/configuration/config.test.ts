/** Tests `quorate config verify` on realistic files, with no services running. */
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../../run-cli.ts";

let dir = "";
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-config-"));
  writeFileSync(join(dir, "key"), "k".repeat(32), { mode: 0o600 });
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const good = (): string => `cluster: c
node: n1
nodes:
  - { name: n1, address: 127.0.0.1 }
  - { name: n2, address: 127.0.0.2 }
paths:
  data: ${dir}/data
  keyFile: ${dir}/key
  ocfRoot: ${dir}
  ocfAgents: [ ${dir} ]
nats:
  servers: [ "nats://127.0.0.1:4222" ]
`;

interface Ended {
  readonly exit: number;
  readonly out: string;
  readonly errors: string[];
}

async function verify(text: string | null, ...args: readonly string[]): Promise<Ended> {
  if (text !== null) writeFileSync(join(dir, "quorate.yaml"), text);
  const said = { out: "", errors: "" };
  const environment = fakeCliEnvironment({
    env: { QUORATE_CONFIG: join(dir, "quorate.yaml"), QUORATE_SOCKET: "/nowhere" },
    cwd: dir,
    write: (chunk: string) => void (said.out += chunk),
    writeError: (chunk: string) => void (said.errors += chunk),
  });
  const exit = await runCli(["config", "verify", ...args], environment, "1.2.3");
  const plain = (output: string): string => output.replaceAll(`${dir}/`, "").trim();
  const errors = plain(said.errors);
  return { exit, out: plain(said.out), errors: errors === "" ? [] : errors.split("\n") };
}

test("accepts a valid file", async () => {
  const out = "quorate.yaml: valid (0 errors, 0 warnings)";
  expect(await verify(good())).toEqual({ exit: 0, out, errors: [] });
  expect(await verify(good(), "--quiet", "quorate.yaml")).toEqual({ exit: 0, out: "", errors: [] });
});

test("warns about an abbreviated zone of quiet hours, which stays valid", async () => {
  const sink = '{ name: log, kind: syslog, quiet: { hours: ["22:00-07:00"], timeZone: BST } }';
  expect(await verify(`${good()}notifier: { sinks: [ ${sink} ] }`)).toMatchObject({
    exit: 0,
    errors: [expect.stringMatching(/warning: .*quiet.timeZone: BST is read as Asia.Dhaka/)],
  });
});

test("mentions unencrypted traffic in a note, not a warning", async () => {
  const text = good().replace("nats://127.0.0.1", "nats://10.77.0.1");
  const { exit, out, errors } = await verify(text, "--strict");
  expect([exit, errors]).toEqual([0, []]);
  expect(out).toMatch(
    /^quorate.yaml: valid \(0 errors, 0 warnings\)\nCluster traffic is not encrypted: /,
  );
  expect((await verify(text, "--quiet")).out).toBe("");
});

test("reports all problems at once, including those in referenced files", async () => {
  writeFileSync(join(dir, "key"), "short", { mode: 0o600 });
  writeFileSync(join(dir, "open"), "secret", { mode: 0o644 });
  writeFileSync(join(dir, "cert"), "no certificate");
  const text = `${good()}  user: u
  passwordFile: ${dir}/none
rpc:
  listen: 127.0.0.1:7421
  tls: { caFile: ${dir}/none, certFile: ${dir}/cert, keyFile: ${dir} }
membership:
  deadtme: 700
  beatIntervalMs: 250
notifier:
  sinks:
    - { name: a, kind: webhook, url: "http://h/", secretFile: ${dir}/open }
`;
  const { exit, out, errors } = await verify(text);
  expect(errors).toEqual([
    expect.stringMatching(
      /^quorate.yaml:8: error: paths.keyFile: key: .* at least 16 bytes, it has 5/,
    ),
    "quorate.yaml:14: error: nats.passwordFile: none cannot be read: there is no such file",
    "quorate.yaml:17: error: rpc.tls.caFile: none cannot be read: there is no such file",
    "quorate.yaml:17: error: rpc.tls.certFile: cert: is not a PEM certificate",
    expect.stringMatching(
      /^quorate.yaml:17: error: rpc.tls.keyFile: .* cannot be read: it is a dir/,
    ),
    expect.stringMatching(/^quorate.yaml:18: error: membership.deadTimeMs: must be at least 3/),
    'quorate.yaml:19: error: membership.deadtme: unknown key; did you mean "deadTimeMs"?',
    expect.stringMatching(
      /^quorate.yaml:23: warning: .*secretFile: every user .* chmod o-rwx open$/,
    ),
  ]);
  expect([exit, out]).toEqual([78, "quorate.yaml: NOT valid (7 errors, 1 warning)"]);
});

test("warns about suspicious settings, and fails on them only with --strict", async () => {
  mkdirSync(join(dir, "data", "policy-engine"), { recursive: true });
  const roster = join(dir, "data", "policy-engine", "roster.json");
  writeFileSync(roster, JSON.stringify({ voters: ["n1", "n2", "n3"] }));
  const text = good().replace("name: n1, address: 127.0.0.1", "name: n1, address: 192.0.2.1");
  const { exit, errors } = await verify(text);
  expect(errors).toEqual([
    expect.stringMatching(/^quorate.yaml:3: warning: nodes: .*lacks n3.* Voting is not affected/),
    expect.stringMatching(/^quorate.yaml:4: warning: .*this machine does not have 192.0.2.1; is/),
  ]);
  expect([exit, (await verify(null, "--strict")).exit]).toEqual([0, 78]);
});

test("validates overrides from the environment file", async () => {
  const variables = '# site\nQUORATE_LOG_LEVEL="loud"\r\nQUORATE_NODE=n2\nQUORATE_TYPO=1\n';
  writeFileSync(join(dir, "environment"), variables);
  expect((await verify(good())).errors).toEqual([
    "QUORATE_TYPO: error: no configuration key has this name",
    expect.stringMatching(/^QUORATE_LOG_LEVEL: error: log.level: expected one of trace, debug/),
  ]);
});

test("checks the initial CIB before the cluster is bootstrapped", async () => {
  const text = `${good()}policyEngine: { initialCib: ${dir}/cib.xml }\n`;
  writeFileSync(join(dir, "cib.xml"), "<cib/>");
  expect((await verify(text)).errors).toEqual([
    expect.stringMatching(/^quorate.yaml:13: error: .*initialCib: cib.xml is not a valid CIB/),
  ]);
});

test("exits with 78 for a value that is not UTF-8", async () => {
  writeFileSync(join(dir, "quorate.yaml"), good().replace("/data", "/däta"), "latin1");
  expect(await verify(null)).toMatchObject({
    exit: 78,
    errors: expect.arrayContaining([
      "quorate.yaml:7: error: has a byte that is not valid UTF-8 text; save the file as UTF-8",
    ]),
  });
});

test("exits with 66 for a missing file, and reports problems as JSON", async () => {
  expect(await verify(null)).toMatchObject({
    exit: 66,
    errors: ["quorate.yaml: error: cannot be read (ENOENT)"],
  });
  writeFileSync(join(dir, "quorate.yaml"), good());
  const { out } = await verify(null, "--output-as", "json");
  expect(JSON.parse(out)).toMatchObject({ isValid: true, problems: [] });
  chmodSync(join(dir, "key"), 0o644);
  const output = JSON.parse((await verify(null, "--output-as", "json")).out) as object;
  const problem = { severity: "warning", line: 8, field: "paths.keyFile" };
  expect(output).toMatchObject({ isValid: true, problems: [problem] });
});
