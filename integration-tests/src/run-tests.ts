/**
 * Runs the integration tests (Node 26): `node --conditions=@quorate/source
 * integration-tests/src/run-tests.ts [FILTER…] [VITEST OPTION…]`.
 *
 * As root, and with the necessary tools, machines are namespaces, and the whole run has private
 * network, mount and PID namespaces. Otherwise machines are processes on 127.0.0.0/8, and tests
 * that need more are skipped. No process, mount, loop device or file is left behind, however the
 * run ends. With QUORATE_TEST_KEEP=1, the logs of all nodes are kept and their path is printed;
 * with QUORATE_TEST_KEEP=failed, only after a failure.
 */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { cleanUpAfter } from "./clean-up.ts";
import { findChromium } from "./console/find-chromium.ts";
import { makeContainerImages } from "./containers/make-images.ts";
import { fetchDebianServers } from "./debian-servers/packages.ts";
import { downloadPrograms } from "./download-programs.ts";
import {
  hasClockJumps,
  needsAnsible,
  needsDebianPackage,
  needsEngines,
  needsLastRelease,
  needsHypervisor,
  needsPacemaker,
  needsRefusedRelease,
  needsRelease,
  needsRpm,
  needsSystemdMachines,
  needsServers,
  needsStorage,
  needsUmlMachines,
  testFiles,
} from "./test-files.ts";
import { LAST_RELEASE, REFUSED_RELEASE, makeOldPackage } from "./systemd/bus/old-package.ts";
import { makeRelease, testRelease } from "./release/test-release.ts";
import { makeFreshImage } from "./systemd/release/fresh-image.ts";
import { makeGroupOfRun } from "./systemd/machines/control-group.ts";
import { makeImages } from "./systemd/machines/images.ts";
import { bundlePrograms, installation } from "@quorate/fixtures/installation";
import { NEEDED_FOR_NAMESPACES, PRIVATE_NAMESPACES } from "./testbed/private-namespaces.ts";
import { findResourceAgents } from "./testbed/resource-agents.ts";
import { makeUmlImages } from "./uml/machines/images.ts";

/**
 * A run that takes longer than this is killed, in case it hangs despite the tests' own timeouts. The
 * longest suite takes 50 minutes when it runs alone.
 */
const LIMIT_MS = Number(process.env["QUORATE_TEST_LIMIT_MS"] ?? 90 * 60_000);
const GRACE_MS = 20_000;
const KEEPS_FAILURE = process.env["QUORATE_TEST_KEEP"] === "failed";

const packageDir = join(import.meta.dirname, "..");
const words = process.argv.slice(2);
const optionsAt = words.findIndex((word) => word.startsWith("-"));
const filters = optionsAt < 0 ? words : words.slice(0, optionsAt);
const vitestOptions = words.slice(filters.length);
const kind =
  process.getuid?.() === 0 &&
  process.env["QUORATE_TEST_KIND"] !== "loopback" &&
  NEEDED_FOR_NAMESPACES.every(isInstalled)
    ? "namespaces"
    : "loopback";
await Promise.all([
  findNatsServer(installation.cacheDir),
  findResourceAgents(installation.cacheDir),
]);
const dir = mkdtempSync(join(tmpdir(), "quorate-test-"));
const cleanUp = cleanUpAfter(dir);
process.exit(await runTests());

async function runTests(): Promise<number> {
  process.stdout.write(
    `Machines are ${kind === "namespaces" ? "namespaces" : "processes on the loopback network; tests that need root are skipped"}.\n`,
  );
  // This line keeps a release check incomplete: see scripts/test/run-suite.mjs
  if (kind === "loopback" && process.env["QUORATE_TEST_KIND"] !== "loopback") {
    const missing = NEEDED_FOR_NAMESPACES.filter((name) => !isInstalled(name));
    const needs = process.getuid?.() === 0 ? missing.join(", ") : "root";
    process.stdout.write(`Skipped: tests in namespaces, which need ${needs}.\n`);
  }
  const files = testFiles(packageDir, filters);
  if (files.length === 0) {
    process.stderr.write(`No test file has ${filters.join(" or ")} in its name.\n`);
    return 1;
  }
  if (files.some(needsRelease)) makeRelease(dir);
  const ofMachines = files.filter(needsSystemdMachines);
  if (kind === "namespaces" && ofMachines.length > 0) makeMachineImages(ofMachines);
  const ofUml = files.filter(needsUmlMachines);
  if (kind === "namespaces" && ofUml.length > 0 && hasControlGroup())
    await makeUmlImages(join(dir, "uml"));
  if (files.some((file) => /console\/|release\/site/.test(file))) await findChromium();
  if (files.some((file) => file.includes("debian-servers/"))) await fetchDebianServers();
  // Without namespaces, each test downloads what it needs
  if (kind === "namespaces") await downloadPrograms(files);
  if (files.some((file) => ![...ofMachines, ...ofUml].includes(file) && !needsRelease(file)))
    bundlePrograms();
  if (kind === "namespaces" && files.some((file) => file.includes("containers/"))) {
    await makeContainerImages(join(dir, "engine"), `${basename(dir)}-engine`, files);
  }
  const vitest = startVitest(files);
  const limit = setTimeout(() => vitest.kill("SIGKILL"), LIMIT_MS);
  let isStopped = false;
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => {
      isStopped = true;
      vitest.kill("SIGTERM"); // harmless if the terminal has already signalled the tests
      setTimeout(() => vitest.kill("SIGKILL"), GRACE_MS).unref();
    });
  }
  await once(vitest, "close");
  clearTimeout(limit);
  await cleanUp({ keepsFiles: KEEPS_FAILURE && vitest.exitCode !== 0 && !isStopped });
  return vitest.exitCode ?? 1;
}

function startVitest(files: readonly string[]): ChildProcess {
  const vitest = join(packageDir, "..", "node_modules", "vitest", "vitest.mjs");
  const config = join(packageDir, "vitest.config.ts");
  const line = [process.execPath, vitest, "run", "--config", config, ...files, ...vitestOptions];
  const [command = "", ...args] = kind === "namespaces" ? [...PRIVATE_NAMESPACES, ...line] : line;
  // The name is short, because the path of a Unix socket is limited to 107 bytes
  const testDir = join(dir, "0");
  mkdirSync(testDir);
  const keep = KEEPS_FAILURE ? { QUORATE_TEST_KEEP: "1" } : {};
  const env = { ...process.env, ...keep, QUORATE_TEST_KIND: kind, QUORATE_TEST_DIR: testDir };
  return spawn(command, args, { cwd: packageDir, stdio: "inherit", env });
}

function makeMachineImages(files: readonly string[]): void {
  if (files.every(needsRpm) && !isInstalled("rpmbuild")) {
    process.stdout.write("Skipped: the RPM, which needs rpmbuild (apt install rpm).\n");
    return;
  }
  if (!hasControlGroup()) return;
  if (files.some(needsRefusedRelease)) makeOldPackage(dir, REFUSED_RELEASE);
  if (files.some(needsLastRelease)) makeOldPackage(dir, LAST_RELEASE);
  if (testRelease() !== null) {
    for (const file of files.filter(needsRelease))
      makeFreshImage(file.includes("/dnf") ? "dnf" : "apt");
  }
  makeImages({
    dir: join(dir, "images"),
    withAnsible: files.some(needsAnsible),
    withNpmPackage: !files.every(
      (file) => needsDebianPackage(file) || needsRpm(file) || needsRelease(file),
    ),
    withRpm: files.some(needsRpm),
    withServers: files.some(needsServers),
    withPacemaker: files.some(needsPacemaker),
    withStorage: files.some(needsStorage),
    withEngines: files.some(needsEngines),
    withHypervisor: files.some(needsHypervisor),
    withDebianPackage: files.some(needsDebianPackage),
    withFaketime: files.some(hasClockJumps),
  });
}

/** Creates the cgroup of this run, or reports that its machines are skipped. */
function hasControlGroup(): boolean {
  if (makeGroupOfRun(basename(dir))) return true;
  process.stdout.write("Skipped: machines under systemd, which need a writable cgroup2.\n");
  return false;
}

function isInstalled(name: string): boolean {
  return spawnSync("sh", ["-c", `command -v ${name}`]).status === 0;
}
