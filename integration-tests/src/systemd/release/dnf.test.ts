/**
 * Uses a release's RPM repository with the commands of docs/recipes/rhel-and-suse.md, on Debian
 * machines that imitate RHEL and SUSE. The older version is an empty package here;
 * ../rpm/rpm.test.ts upgrades a running cluster.
 */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { rhel8Toolchain } from "../../../../scripts/package/rpm/toolchain.ts";
import { makeKeyring } from "../../release/keyring.ts";
import { RELEASE_URL, VERSION, runRelease, testRelease } from "../../release/test-release.ts";
import { type Alteration, type WebServer, serveFolder } from "../../release/web-server.ts";
import { STEP_MS } from "../docs-page-runner.ts";
import {
  HAS_MACHINES,
  type SystemdMachines,
  makeSystemdMachines,
} from "../machines/systemd-machines.ts";
import { buildStub, imitate } from "../rpm/imitate-distribution.ts";
import { freshImage } from "./fresh-image.ts";
import { publishedCommands } from "./published-steps.ts";

const { folder = "", secretKeyFile = "" } = testRelease() ?? {};
const PAGE = "docs/recipes/rhel-and-suse.md";
const ADD = publishedCommands(PAGE, "Add the repository");
const UPGRADE = publishedCommands(PAGE, "Upgrade from the repository");
/** The version of the empty package, which replaces VERSION in the commands that roll back. */
const OLDER = "0.8.0";
const MANAGERS = [
  {
    name: "dnf",
    node: "node1",
    family: "rhel",
    commands: [ADD[0], ADD[1], UPGRADE[0], UPGRADE[2]],
  },
  {
    name: "zypper",
    node: "node2",
    family: "suse",
    commands: [ADD[2], ADD[3], UPGRADE[1], UPGRADE[3]],
  },
] as const;

let rack: SystemdMachines;
let server: WebServer;

// Skipped without root or the tools of a release
describe.runIf(HAS_MACHINES && folder !== "")("the RPM repository", { timeout: STEP_MS }, () => {
  beforeAll(async () => {
    rack = await makeSystemdMachines({ machines: 2, quorate: "none", base: freshImage("dnf") });
    for (const { node, family } of MANAGERS) {
      await rack.machine(node).powerOn();
      await imitate(rack.machine(node), family, rhel8Toolchain());
    }
    await rack.machine("node1").must("mkdir -p /etc/yum.repos.d");
    server = await serveFolder(await releaseWithOlderRpm(), RELEASE_URL);
  }, STEP_MS);
  afterAll(async () => {
    server?.close();
    await rack?.close();
  });

  describe.each(MANAGERS)("$name", ({ node, commands: [add, install, upgrade, rollBack] }) => {
    const must = (command: string): Promise<string> => rack.machine(node).must(command);

    async function expectRejection(alteration: Alteration, error: RegExp): Promise<void> {
      const output = await server.alterDuring(alteration, () => must(`! ${install} 2>&1`));
      expect(output).toMatch(error);
      await must("! rpm --query quorate");
    }

    test("adds the repository", () => must(add));

    test("rejects an altered index", () =>
      expectRejection(
        { files: /repomd\.xml$/, from: "<revision>", to: "<revision>9" },
        /Bad GPG signature|Signature verification failed/,
      ));

    test("rejects an altered package", () =>
      expectRejection(
        { files: /\.rpm$/, from: "High-availability", to: "h" },
        /checksum doesn't match|Digest verification failed/,
      ));

    test("installs the latest version, which has a signature of its own", async () => {
      await must(install);
      expect(await must("quorate --version")).toBe(`${VERSION}\n`);
      expect(await must("rpm --query --info quorate")).toMatch(/^Signature +: RSA\/SHA256/m);
    });

    test("rolls back, and upgrades", async () => {
      await must(rollBack!.replace("VERSION", OLDER));
      expect(await must("rpm --query quorate")).toContain(`quorate-${OLDER}-`);
      await must(upgrade);
      expect(await must("rpm --query quorate")).toContain(`quorate-${VERSION}-`);
    });
  });
});

async function releaseWithOlderRpm(): Promise<string> {
  const machine = rack.machine("node1");
  const older = await buildStub(machine, {
    name: "quorate",
    version: OLDER,
    provides: [],
    files: [],
  });
  const copy = join(rack.dir, "release");
  cpSync(folder, copy, { recursive: true });
  const keyring = makeKeyring();
  try {
    keyring.gpg("--import", secretKeyFile);
    const { status, stderr } = runRelease(
      copy,
      keyring.env,
      "--include",
      join(machine.root, older),
    );
    expect(status, stderr).toBe(0);
    return copy;
  } finally {
    keyring.remove();
  }
}
