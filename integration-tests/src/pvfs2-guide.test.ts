/**
 * Runs docs/recipes/pvfs2.md line by line on five machines, with the 2007 script in place of `init`
 * and `join`. The output must match the guide. PVFS2 is faked, unless PVFS2_PREFIX names a real
 * installation.
 */
import { randomBytes } from "node:crypto";
import { execFileSync } from "node:child_process";
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { type Cluster, makeNetwork, removeNetwork, makeTestbed } from "./testbed/cluster.ts";
import { type GuideStep, guideSections, isAsShown } from "./testbed/guide-steps.ts";
import { installation } from "@quorate/fixtures/installation";
import { type Layout, makeLayout } from "./testbed/cluster-addresses-and-paths.ts";
import { makeOwnDisks } from "./testbed/private-root-disks.ts";
import { KIND, STEP_TIMEOUT_MS } from "./testbed/test-cluster.ts";

const PAGES = ["docs/recipes/pvfs2.md", "docs/reference/pvfs2-heartbeat.md"];
const TITLES = [
  "The 2007 script",
  "Describe the file system",
  "Start the servers",
  "A failover",
  "The 2007 commands",
];
const LUNS = [1, 2, 3, 4];
/**
 * The directory of the LUNs. The tests cannot use the guide's directory, because the test machines
 * share the host's /dev.
 */
const LUN_DIR = { inGuide: "/dev/mapper/", here: "/srv/" };
/** Commands that are repeated until their output matches the output shown in the guide. */
const IS_WATCHED = /^(crm_mon|quorate status) /;
/** Exit codes after which a user would retry: no connection, no quorum, no DC, timeout. */
const NOT_YET: ReadonlySet<number | null> = new Set([102, 106, 114, 124]);
const AGAIN_MS = 500;

let cluster: Cluster;
const cleanups: (() => Promise<void> | void)[] = [];

// Skipped without root and private namespaces
describe.runIf(KIND === "namespaces")("the guide", { timeout: 5 * STEP_TIMEOUT_MS }, () => {
  beforeAll(start, 3 * STEP_TIMEOUT_MS);
  afterAll(async () => {
    for (const cleanup of cleanups.toReversed()) await cleanup();
  });

  const sections = PAGES.flatMap((page) =>
    guideSections(readFileSync(join(installation.root, page), "utf8")),
  );
  const steps = TITLES.flatMap((title) => sections.find((one) => one.title === title)!.steps);
  test.each(steps.map((step, at) => ({ name: nameOf(step, at), step })))("$name", ({ step }) =>
    follow(step),
  );
});

function nameOf(step: GuideStep, at: number): string {
  const what =
    step.kind === "file"
      ? `write ${step.path}`
      : step.kind === "command"
        ? `${step.on}# ${step.command.slice(0, 60)}`
        : `${step.node} loses its power`;
  return `${at + 1}. ${what}`;
}

async function follow(step: GuideStep): Promise<void> {
  const nodes = [...cluster.machines.keys()];
  if (step.kind === "crash") {
    await cluster.machine(step.node).powerOff();
  } else if (step.kind === "file") {
    const script = `cat > ${step.path} <<'QUORATE-END'\n${step.text}QUORATE-END`;
    await runAndMatch("node1", script, "");
  } else if (step.kind === "command") {
    const command = step.command.replaceAll(LUN_DIR.inGuide, LUN_DIR.here);
    const on = step.on === "each" ? nodes : [step.on];
    await Promise.all(on.map((node) => runAndMatch(node, command, step.want)));
  } else {
    throw new Error(`this guide has no step of the kind ${step.kind}`);
  }
}

async function runAndMatch(node: string, command: string, want: string): Promise<void> {
  const limitMs = performance.now() + STEP_TIMEOUT_MS;
  for (;;) {
    // Keeps the lines in the order in which a terminal shows them
    const { code, stdout, stderr } = await cluster.machine(node).run(`exec 2>&1\n${command}`);
    const printed = `${stdout}${stderr}`;
    if (code === 0 && isAsShown(printed, want)) return;
    const isRepeated = IS_WATCHED.test(command) || NOT_YET.has(code);
    if (!isRepeated || performance.now() > limitMs) {
      expect(`exit ${code}: ${printed}`).toBe(`exit 0: ${want}`);
    }
    await sleep(AGAIN_MS);
  }
}

async function start(): Promise<void> {
  const natsServer = await findNatsServer(installation.cacheDir);
  const dir = mkdtempSync(join(process.env["QUORATE_TEST_DIR"] ?? tmpdir(), "cluster-"));
  const layout = makeLayout({ cluster: "guide", dir, network: "10.77.0", nodes: 5, groups: 4 });
  await makeNetwork(layout, KIND);
  cleanups.push(() => removeNetwork(KIND));
  const disks = await makeOwnDisks(layout);
  cleanups.push(() => disks.release());
  install(disks.files, { layout, natsServer });
  cluster = await makeTestbed({
    layout,
    kind: KIND,
    disks,
    pduPort: 161,
    programs: { nodeBinary: process.execPath, natsServer, layout: "none" },
    settings: {
      ocfRoot: "/usr/lib/ocf",
      ocfAgents: [],
      fenceAgents: [],
      initialDeadTimeMs: 60_000,
      logLevel: "info",
      sinks: [],
    },
    initialCib: () => null,
  });
  cleanups.push(() => cluster.stop());
  await Promise.all([...cluster.machines.values()].map((machine) => machine.powerOn()));
}

/**
 * Finds a program under `prefix`. OrangeFS installs its server in `sbin` and its tools in `bin`.
 */
function programIn(prefix: string, name: string): string {
  const places = ["sbin", "bin"].map((folder) => join(prefix, folder, name));
  const found = places.find((path) => existsSync(path));
  if (found === undefined) throw new Error(`PVFS2_PREFIX: there is no ${places.join(" or ")}`);
  return found;
}

function install(
  files: string,
  at: { readonly layout: Layout; readonly natsServer: string },
): void {
  const { root } = installation;
  const place = (path: string): string => {
    mkdirSync(dirname(join(files, path)), { recursive: true });
    return join(files, path);
  };
  const put = (path: string, text: string): void =>
    writeFileSync(place(path), text, { mode: 0o755 });
  const standin = (name: string): string => join(root, "deploy", "ocf", "standin", name);
  symlinkSync(root, place("usr/lib/quorate"));
  symlinkSync(join(root, "deploy", "ocf"), place("usr/share/quorate/ocf"));
  // Add a wrapper only if nats-server is installed elsewhere; otherwise the wrapper would exec
  // itself
  const hasOwn = at.natsServer === "/usr/sbin/nats-server";
  if (!hasOwn) put("usr/sbin/nats-server", `#!/bin/sh\nexec ${at.natsServer} "$@"\n`);
  symlinkSync("/usr/lib/quorate/bin/quorate", place("usr/local/bin/quorate"));
  copyFileSync(join(import.meta.dirname, "testbed", "systemctl.sh"), place("usr/bin/systemctl"));
  // The test machines share one kernel, so each needs a fake boot id
  const boot = "cat /proc/sys/kernel/random/uuid > /run/boot-id";
  put("etc/rc.local", `#!/bin/sh\n${boot}\nexec env -i PATH="$PATH" systemctl boot\n`);
  put("etc/quorate/environment", "QUORATE_PATHS_BOOT_ID=/run/boot-id\n");
  // The guide has the reader create this key, and copy it to every node
  put("etc/pvfs2-ha.key", `${randomBytes(20).toString("hex")}\n`);
  // Copy the units to where `quorate install` puts them
  cpSync(join(root, "deploy", "systemd"), place("etc/systemd/system"), { recursive: true });
  const prefix = process.env["PVFS2_PREFIX"];
  const programs = {
    "pvfs2-server": "pvfs2-standin-server",
    "pvfs2-check-server": "pvfs2-standin-check",
  };
  for (const [name, instead] of Object.entries(programs)) {
    if (prefix === undefined) put(`usr/sbin/${name}`, readFileSync(standin(instead), "utf8"));
    else symlinkSync(programIn(prefix, name), place(`usr/sbin/${name}`));
  }
  mkdirSync(at.layout.sharedDir, { recursive: true });
  for (const lun of LUNS) {
    const image = join(at.layout.sharedDir, `lun${lun}.img`);
    execFileSync("truncate", ["-s", "16M", image]);
    const device = execFileSync("losetup", ["-f", "--show", image], { encoding: "utf8" }).trim();
    symlinkSync(device, place(`srv/lun${lun}`));
    cleanups.push(() => void execFileSync("losetup", ["-d", device]));
  }
  rmSync(place("etc/enabled"), { force: true });
}
