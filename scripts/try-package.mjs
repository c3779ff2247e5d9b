// `node scripts/try-package.mjs TARBALL_OR_GIT_URL [--demo]`: installs the npm package into an
// empty directory. Then checks the package's files and commands, starts a node, and uses the client
// library from JavaScript and TypeScript. With --demo, also runs `quorate demo` as the current user
// and, if that user is root, as an unprivileged user too. Exits with 0 only if all checks pass, and
// leaves nothing behind. The script is plain JavaScript for any Node >= 18, and self-contained so
// that it can be copied to another machine.
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import {
  accessSync,
  chmodSync,
  constants,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";

const INSTALL_MS = 15 * 60_000;
const DEMO_MS = 10 * 60_000;
const COMMAND_MS = 60_000;
const NOBODY = "65534";
const FILES = [
  "LICENSE",
  "NOTICE",
  "README.md",
  "dist/LICENCES.txt",
  "dist/man/quorate.1",
  "dist/man/ocf_quorate_PVFS2.7",
  "deploy/README.md",
  "deploy/quorate.yaml",
  "deploy/nats-server.conf",
  "deploy/examples/pvfs2-ha.xml",
  "deploy/systemd/quorate-node.service",
  "proto/quorate/policy/v1/policy_service.proto",
];
const AGENTS = [
  "quorate/PVFS2",
  "quorate/DemoAddress",
  "quorate/DemoFilesystem",
  "standin/pvfs2-standin-server",
  "helpers/send_arp",
  "helpers/send_ua",
  "helpers/systemd/systemctl",
  "lib/file-system-guard",
  "lib/redis/client",
  "lib/redis/guard",
  "lib/working-helper",
];

const args = process.argv.slice(2);
const demo = args.includes("--demo");
const [given, ...others] = args.filter((arg) => arg !== "--demo");
if (given === undefined || given.startsWith("-") || others.length > 0) {
  process.stderr.write("usage: node scripts/try-package.mjs TARBALL_OR_GIT_URL [--demo]\n");
  process.exit(64);
}
const source = existsSync(given) ? resolve(given) : given;
const home = mkdtempSync(join(tmpdir(), "quorate-package-"));
const folder = join(home, "empty");
const installed = join(folder, "node_modules", "quorate");
/**
 * The quorate-node that runs in the background during the steps.
 * @type {import("node:child_process").ChildProcess | null}
 */
let node = null;
/**
 * The command that the current step is waiting for.
 * @type {import("node:child_process").ChildProcess | null}
 */
let running = null;
let stopped = false;
let failed = false;

for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"])) {
  process.on(signal, () => {
    stopped = true;
    running?.kill();
  });
}
try {
  chmodSync(home, 0o755);
  mkdirSync(folder);
  await step("npm install into an empty folder", install);
  await step("the files are there, and nothing else", checkFiles);
  await step("npx quorate --version", checkVersion);
  await step("npx quorate-node starts with a configuration", startNode);
  await step('import { connectClient } from "quorate" in JavaScript', useClient);
  await step('import { connectClient } from "quorate" in TypeScript', compileClient);
  await step("quorate install puts it in place", installOnMachine);
  if (demo)
    await step("npx quorate demo", () =>
      runDemo([], { ...process.env, XDG_CACHE_HOME: join(home, "cache") }),
    );
  if (demo && process.getuid?.() === 0)
    await step("npx quorate demo as an ordinary user", runDemoAsNobody);
} catch (error) {
  failed = true;
  process.stderr.write(`FAILED: ${error instanceof Error ? error.message : String(error)}\n`);
} finally {
  cleanUp();
}
process.exit(failed ? 1 : 0);

/** @param {string} name @param {() => Promise<void>} work */
async function step(name, work) {
  const startedMs = performance.now();
  process.stdout.write(`${name} ...\n`);
  await work();
  expect(!stopped, "stopped by a signal");
  process.stdout.write(`  ok after ${((performance.now() - startedMs) / 1000).toFixed(1)} s\n`);
}

async function install() {
  await run("npm", ["install", ...(await npmOptions()), source], { limitMs: INSTALL_MS });
}

async function npmOptions() {
  const [major] = (await run("npm", ["--version"])).split(".").map(Number);
  // npm 12 installs from git only with these options
  return [
    "--no-audit",
    "--no-fund",
    ...(major >= 12 ? ["--allow-git=all", "--allow-remote=all"] : []),
  ];
}

async function checkFiles() {
  for (const file of FILES) expect(existsSync(join(installed, file)), `${file} is missing`);
  for (const agent of AGENTS) accessSync(join(installed, "deploy", "ocf", agent), constants.X_OK);
  const files = filesBelow(installed);
  const foreign = files.filter((file) => /\.test\.|(?<!\.d)\.ts$|\.map$|\.tgz$/.test(file));
  expect(foreign.length === 0, `these files do not belong in the package: ${foreign.join(", ")}`);
}

async function checkVersion() {
  const { version } = JSON.parse(readFileSync(join(installed, "package.json"), "utf8"));
  const output = (await run("npx", ["--no", "--", "quorate", "--version"])).trim();
  expect(output === version, `it says "${output}", but the package is ${version}`);
}

/**
 * Starts a single-node cluster without a bus, which is enough to elect a DC and answer requests.
 */
async function startNode() {
  writeFileSync(join(home, "cluster.key"), randomBytes(32).toString("hex"), { mode: 0o600 });
  writeFileSync(
    join(home, "quorate.yaml"),
    `cluster: try
node: node1
nodes: [{ name: node1, address: 127.0.0.1 }]
paths: { data: ${home}/data, run: ${home}/run, keyFile: ${home}/cluster.key }
nats: { servers: [ "nats://127.0.0.1:1" ] }
`,
  );
  let log = "";
  const child = spawn("npx", ["--no", "--", "quorate-node"], {
    cwd: folder,
    env: { ...process.env, QUORATE_CONFIG: join(home, "quorate.yaml") },
    detached: true,
  });
  node = child;
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text) => (log += text));
  const untilMs = performance.now() + COMMAND_MS;
  while (!log.includes("node1 is the DC")) {
    expect(
      child.exitCode === null && performance.now() < untilMs,
      `quorate-node did not start:\n${log}`,
    );
    await new Promise((next) => setTimeout(next, 100));
  }
  const status = await run("npx", ["--no", "--", "quorate", "--connect", socket(), "status", "-1"]);
  expect(/node1/.test(status), `quorate status says:\n${status}`);
}

async function useClient() {
  writeFileSync(
    join(folder, "client.mjs"),
    `import { connectClient, isQuorateError } from "quorate";
const client = connectClient({ address: ${JSON.stringify(socket())} });
const { dc, haveQuorum } = await client.status();
const error = await client.getDecision(999999).catch((reason) => reason);
client.close();
console.log(dc, haveQuorum, isQuorateError(error) && error.code);
`,
  );
  const output = await run(process.execPath, ["client.mjs"]);
  expect(output === "node1 true QUORATE_NOT_FOUND\n", `the client says: ${output}`);
}

/**
 * Compiles a program that uses the client library. TypeScript is installed in a separate directory,
 * so that the program can use only the types that the package itself ships.
 */
async function compileClient() {
  const compiler = join(home, "compiler");
  mkdirSync(compiler);
  await run("npm", ["install", "--no-audit", "--no-fund", "typescript@5"], {
    cwd: compiler,
    limitMs: INSTALL_MS,
  });
  writeFileSync(
    join(folder, "client.mts"),
    `import { type ClusterStatus, type QuorateClient, connectClient } from "quorate";
const client: QuorateClient = connectClient({ address: "unix:/run/quorate/policy-engine.sock" });
export const status: ClusterStatus = await client.status();
export const names: string[] = status.nodes.map(({ name }) => name);
// @ts-expect-error -- the types are real ones
export const wrong: number = status.cluster;
`,
  );
  const options = [
    "--noEmit",
    "--strict",
    "--module",
    "nodenext",
    "--moduleResolution",
    "nodenext",
    "--skipLibCheck",
    "false",
  ];
  await run(process.execPath, [
    join(compiler, "node_modules", "typescript", "bin", "tsc"),
    ...options,
    "client.mts",
  ]);
}

/** Installs as in deploy/README.md, but into a fake root directory. */
async function installOnMachine() {
  const image = join(home, "image");
  const unpacked = join(image, "usr", "lib", "quorate-versions", "new");
  const tarball = existsSync(source) ? source : await packGitUrl();
  await run("npm", ["install", "-g", "--prefix", unpacked, ...(await npmOptions()), tarball], {
    limitMs: INSTALL_MS,
  });
  await run(join(unpacked, "bin", "quorate"), ["install", "--root", image], {
    limitMs: INSTALL_MS,
  });
  const { version } = JSON.parse(readFileSync(join(installed, "package.json"), "utf8"));
  const output = await run(join(image, "usr", "lib", "quorate", "bin", "quorate"), ["--version"]);
  expect(output.trim() === version, `the installed command printed: ${output}`);
  expect(!existsSync(unpacked), "the directory that npm unpacked was not removed");
}

/**
 * `npm install -g GIT_URL` can lose files: npm builds the clone with a second global installation,
 * which replaces the directory that the first is still filling.
 * @returns {Promise<string>} the path of the tarball
 */
async function packGitUrl() {
  const packed = join(home, "packed");
  mkdirSync(packed);
  await run("npm", ["pack", ...(await npmOptions()), source], { cwd: packed, limitMs: INSTALL_MS });
  return join(packed, readdirSync(packed)[0]);
}

/** @param {string[]} wrapper @param {NodeJS.ProcessEnv} env */
async function runDemo(wrapper, env) {
  const [command, ...rest] = [...wrapper, "npx", "--no", "--", "quorate", "demo"];
  const output = await run(command, rest, { env, limitMs: DEMO_MS });
  process.stdout.write(output.replaceAll(/^(?=.)/gm, "    "));
  expect(/ {2}9\. +\d+ ms/.test(output), "the demo did not reach its ninth step");
  expect(!output.includes("not encrypted"), "the demo's cluster is not encrypted");
}

async function runDemoAsNobody() {
  const own = join(home, "nobody");
  mkdirSync(own);
  await run("chown", [`${NOBODY}:${NOBODY}`, own]);
  await runDemo(["setpriv", `--reuid=${NOBODY}`, `--regid=${NOBODY}`, "--clear-groups"], {
    PATH: process.env.PATH,
    HOME: own,
    TMPDIR: own,
  });
}

function socket() {
  return `unix:${home}/run/policy-engine.sock`;
}

/**
 * Runs a command and resolves with its stdout. Rejects if it fails or times out.
 * @param {string} command @param {string[]} words
 * @param {{ cwd?: string, env?: NodeJS.ProcessEnv, limitMs?: number }} [options]
 * @returns {Promise<string>}
 */
function run(command, words, { cwd = folder, env = process.env, limitMs = COMMAND_MS } = {}) {
  return new Promise((done, reject) => {
    const child = spawn(command, words, { cwd, env, stdio: ["ignore", "pipe", "pipe"] });
    let [stdout, all] = ["", ""];
    running = child;
    const limit = setTimeout(() => child.kill(), limitMs);
    child.stdout.setEncoding("utf8").on("data", (text) => {
      stdout += text;
      all += text;
    });
    child.stderr.setEncoding("utf8").on("data", (text) => (all += text));
    child.on("error", reject);
    child.on("close", (code, signal) => {
      clearTimeout(limit);
      if (code === 0) done(stdout);
      else
        reject(new Error(`${[command, ...words].join(" ")} ended with ${signal ?? code}:\n${all}`));
    });
  });
}

/** @param {string} dir @returns {string[]} */
function filesBelow(dir) {
  return readdirSync(dir, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesBelow(join(dir, entry.name)) : [join(dir, entry.name)],
  );
}

/** @param {boolean} holds @param {string} message */
function expect(holds, message) {
  if (!holds) throw new Error(message);
}

function cleanUp() {
  try {
    if (node?.pid !== undefined) process.kill(-node.pid, "SIGKILL");
  } catch {
    // the node has already exited
  }
  rmSync(home, { recursive: true, force: true, maxRetries: 5 });
}
