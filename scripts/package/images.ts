/**
 * `npm run images`: builds the images of deploy/containers/Containerfile from the files of the
 * Debian package, and prints their sizes. Without `--base`, the base is a minimal Debian from
 * debootstrap or from the archive `--debian FILE`, so no registry is needed.
 */
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readToolOptions } from "../parse-dev-script-options.ts";
import { makeBase } from "./container-base.ts";

/** The targets of the Containerfile that are published as images. */
const TARGETS = [
  "quorate",
  "quorate-agents",
  "nats-server",
  "membership",
  "policy-engine",
  "executor",
  "fencing-gateway",
  "notifier",
] as const;
const BASE = "quorate-base:bookworm";
const MEGABYTE = 1_000_000;
/** The timeout per step. Downloads from a slow mirror take longest. */
const STEP_MS = 30 * 60_000;
const ASK_MS = 20_000;

const projectDir = join(import.meta.dirname, "..", "..");
const sources = join(projectDir, "deploy", "containers");
const options = readToolOptions({
  base: { type: "string" },
  debian: { type: "string" },
  engine: { type: "string" },
  only: { type: "string", multiple: true },
  version: { type: "string" },
});
const unknown = (options.only ?? []).filter((name) => !TARGETS.some((target) => target === name));
if (unknown.length > 0)
  fail(`unknown image ${unknown.join(", ")}; choose from ${TARGETS.join(", ")}`);
const wanted = TARGETS.filter((target) => options.only?.includes(target) ?? true);
const manifest = readFileSync(join(projectDir, "package.json"), "utf8");
const version = options.version ?? (JSON.parse(manifest) as { version: string }).version;
const engine = findEngine();
const work = mkdtempSync(join(tmpdir(), "quorate-images-"));
let code = 0;
try {
  const base = options.base ?? (await ownBase());
  makeContext();
  for (const target of wanted) build(target, base);
  for (const target of wanted) {
    const size = output(["image", "inspect", "--format", "{{.Size}}", imageOf(target)]);
    const megabytes = Math.round(Number(size) / MEGABYTE);
    process.stdout.write(`${imageOf(target)}  ${megabytes} MB\n`);
  }
} catch (error) {
  process.stderr.write(`quorate: ${error instanceof Error ? error.message : String(error)}\n`);
  code = 1;
} finally {
  rmSync(work, { recursive: true, force: true });
}
process.exit(code);

/**
 * Returns a target's image name, for example `quorate:VERSION`, `quorate-agents:VERSION` or
 * `quorate-membership:VERSION`.
 */
function imageOf(target: string): string {
  return `${target.startsWith("quorate") ? target : `quorate-${target}`}:${version}`;
}

function findEngine(): string {
  const names = options.engine === undefined ? ["docker", "podman"] : [options.engine];
  const found = names.find(
    (name) => spawnSync(name, ["version"], { timeout: ASK_MS }).status === 0,
  );
  return (
    found ?? fail(`${names.join(" and ")}: no engine answers. On Debian: apt install docker.io`)
  );
}

async function ownBase(): Promise<string> {
  const known = spawnSync(engine, ["image", "inspect", BASE], { timeout: STEP_MS });
  if (known.status === 0) return BASE;
  if (process.getuid?.() !== 0) {
    throw new Error("debootstrap needs root: run as root, or pass --base debian:12-slim");
  }
  const root = await makeBase(work, options.debian);
  const archive = join(work, "base.tar");
  run(["tar", "--create", "--numeric-owner", "--file", archive, "--directory", root, "."]);
  run([engine, "import", archive, BASE]);
  return BASE;
}

/** Creates the build context, with the files that the Containerfile copies. */
function makeContext(): void {
  const context = join(work, "context");
  mkdirSync(context);
  const words = ["--to", work, "--version", version];
  run([process.execPath, join(projectDir, "scripts", "package.mjs"), ...words]);
  const archive = readdirSync(work).find((name) => name.endsWith(".deb")) ?? "";
  run(["dpkg-deb", "--extract", join(work, archive), join(work, "package")]);
  cpSync(join(work, "package/usr/lib/quorate-package"), join(context, "program"), {
    recursive: true,
    verbatimSymlinks: true,
  });
  cpSync(join(sources, "bin"), join(context, "bin"), { recursive: true });
}

function build(target: string, base: string): void {
  process.stderr.write(`Building ${imageOf(target)} ...\n`);
  // podman's default format drops health checks
  const format = engine.endsWith("podman") ? ["--format", "docker"] : [];
  const args = ["--build-arg", `BASE=${base}`, "--build-arg", `VERSION=${version}`];
  const file = ["--file", join(sources, "Containerfile")];
  const names = ["--target", target, "--tag", imageOf(target)];
  // Use the host network, because the container engine may have no bridge network
  run([
    engine,
    "build",
    "--network",
    "host",
    ...format,
    ...args,
    ...file,
    ...names,
    `${work}/context`,
  ]);
}

/** Runs a command, and throws with the end of its output if it fails. */
function run([command = "", ...args]: readonly string[]): void {
  const done = spawnSync(command, args, {
    encoding: "utf8",
    maxBuffer: 256 * MEGABYTE,
    timeout: STEP_MS,
  });
  if (done.status === 0) return;
  const lines = `${done.stdout ?? ""}${done.stderr ?? ""}`.trim().split("\n").slice(-15);
  throw new Error(`${command} ${args[0]}: ${done.error?.message ?? lines.join("\n")}`);
}

function output(args: readonly string[]): string {
  return spawnSync(engine, args, { encoding: "utf8", timeout: STEP_MS }).stdout.trim();
}

function fail(message: string): never {
  process.stderr.write(`quorate: ${message}\n`);
  process.exit(1);
}
