/**
 * A service that cannot start must print one message without a stack trace, and exit with the
 * matching code.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NODE_EXIT_FLAGS } from "@quorate/fixtures/installation";
import { afterEach, beforeEach, expect, test } from "vitest";
import { programFile } from "@quorate/fixtures/program-file";

const SERVICES = [
  "membership",
  "policy-engine",
  "executor",
  "fencing-gateway",
  "notifier",
  "node",
] as const;
type Service = (typeof SERVICES)[number];

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-start-"));
  writeFileSync(join(dir, "key"), "only-for-this-test", { mode: 0o600 });
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

/** A valid configuration with each value on its own line. */
const good = (): string => `cluster: c
node: n1
nodes:
  - name: n1
    address: 127.0.0.1
paths:
  data: ${dir}/data
  run: ${dir}/run
  keyFile: ${dir}/key
nats:
  servers: [ "nats://127.0.0.1:1" ]
`;

interface Ended {
  readonly code: number | null;
  /** Standard error output. */
  readonly stderrText: string;
  readonly log: string;
}

function start(service: Service, text: string | null): Ended {
  const file = join(dir, "quorate.yaml");
  if (text !== null) writeFileSync(file, text);
  const main = programFile(join(import.meta.dirname, "..", "..", service, "src", "main.ts"));
  const options = ["--conditions=@quorate/source", "--disable-warning=ExperimentalWarning", main];
  const env = {
    PATH: process.env["PATH"] ?? "",
    NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"],
    QUORATE_CONFIG: file,
  };
  const { status, stderr, stdout } = spawnSync(process.execPath, [...NODE_EXIT_FLAGS, ...options], {
    env,
    encoding: "utf8",
    timeout: 110_000,
    // A service handles SIGTERM, so a stuck one would outlive the timeout
    killSignal: "SIGKILL",
  });
  const clean = (output: string): string => output.replaceAll(dir, "DIR").trim();
  return { code: status, stderrText: clean(stderr), log: clean(stdout) };
}

/** Returns the single fatal log line, which explains why the service did not start. */
function reasonIn(log: string): { readonly code: string; readonly message: string } {
  const fatal = log.split("\n").filter((line) => line.includes('"level":"fatal"'));
  expect([fatal.length, log]).toEqual([1, expect.not.stringContaining('"stack"')]);
  const { code, message } = JSON.parse(fatal[0] ?? "{}") as { code: string; message: string };
  return { code, message };
}

test.each(SERVICES)("%s: no configuration", (service) => {
  const stderrText = `quorate-${service} cannot start (QUORATE_CONFIG_INVALID):
DIR/quorate.yaml: cannot be read (ENOENT)`;
  expect(start(service, null)).toEqual({ code: 78, stderrText, log: "" });
});

test.each<{ name: string; service: Service; text: () => string; line: string }>([
  {
    name: "no YAML",
    service: "executor",
    text: () => `${good()}log: [\n`,
    line: "DIR/quorate.yaml:13: ",
  },
  {
    name: "an unknown key",
    service: "notifier",
    text: () => `${good()}qourum: 2\n`,
    line: "DIR/quorate.yaml:12: qourum: unknown key",
  },
  {
    name: "a wrong type",
    service: "fencing-gateway",
    text: () => `${good()}log:\n  level: 3\n`,
    line: "DIR/quorate.yaml:13: log.level: expected one of",
  },
  {
    name: "no cluster key",
    service: "membership",
    text: () => good().replace("/key", "/none"),
    line: "DIR/quorate.yaml:9: paths.keyFile: DIR/none cannot be read: there is no such file",
  },
  {
    name: "no password",
    service: "executor",
    text: () => `${good()}  user: u\n  passwordFile: ${dir}/none\n`,
    line: "DIR/quorate.yaml:13: nats.passwordFile: DIR/none cannot be read: there is no such file",
  },
])("$service: $name", ({ service, text, line }) => {
  const { code, stderrText } = start(service, text());
  const [head, problem, ...more] = stderrText.split("\n");
  expect([code, head]).toEqual([78, `quorate-${service} cannot start (QUORATE_CONFIG_INVALID):`]);
  expect([problem, more]).toEqual([expect.stringContaining(line), []]);
});

test("exits with a code that prevents a systemd restart if the data directory is missing", () => {
  const text = `cluster: c\nnode: n1\nsecure: true\npaths:\n  data: ${dir}/data\n  run: ${dir}/run\n  keyFile: ${dir}/key\n`;
  const { code, stderrText } = start("membership", text);
  expect([code, stderrText]).toEqual([72, expect.stringContaining("mount")]);
  for (const service of [...SERVICES, "watchdog"]) {
    const unit = join(import.meta.dirname, `../../../deploy/systemd/quorate-${service}.service`);
    expect(readFileSync(unit, "utf8"), service).toContain("\nRestartPreventExitStatus=72\n");
  }
});

test("policy-engine: no initial CIB", () => {
  const text = `${good()}policyEngine:\n  initialCib: ${dir}/none\n`;
  const { code, log } = start("policy-engine", text);
  expect([code, reasonIn(log)]).toEqual([
    78,
    {
      code: "QUORATE_CONFIG_INVALID",
      message: expect.stringMatching(/policyEngine.initialCib cannot be read: ENOENT.*DIR.none/),
    },
  ]);
});

test.each<Service>(["executor", "node"])("%s: a data directory that cannot be used", (service) => {
  mkdirSync(join(dir, "data"));
  for (const store of ["executor", "fencing"]) writeFileSync(join(dir, "data", store), "a file");
  const { code, log } = start(service, good());
  const message = expect.stringMatching(
    /^cannot start: .*DIR\/data\/\w+ cannot be opened: .*EEXIST/,
  );
  expect([code, reasonIn(log)]).toEqual([74, { code: "QUORATE_STORE_FAILED", message }]);
});

test("policy-engine: an address in use", async () => {
  const other = createServer();
  await new Promise<void>((resolve) => other.listen(0, "127.0.0.1", resolve));
  const address = other.address();
  const port = typeof address === "object" ? address?.port : 0;
  mkdirSync(join(dir, "run"));
  const { code, log } = start("policy-engine", `${good()}rpc:\n  listen: 127.0.0.1:${port}\n`);
  other.close();
  const message = `cannot start: rpc 127.0.0.1:${port}: another process listens on this address`;
  expect([code, reasonIn(log)]).toEqual([108, { code: "QUORATE_EXISTS", message }]);
});
