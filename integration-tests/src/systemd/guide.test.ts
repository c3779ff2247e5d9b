/**
 * Runs docs/install.md and docs/operations.md line by line on three fresh Debian machines. The
 * test adds resources between the sections, so that it can detect an outage caused by a later
 * section.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { GuideSection, GuideStep } from "../testbed/guide-steps.ts";
import { SITE } from "./machines/node-config-files.ts";
import { type ObservedCluster, observe } from "./machines/observed-cluster.ts";
import { HAS_MACHINES, makeSystemdMachines } from "./machines/systemd-machines.ts";
import {
  type PageReader,
  STEP_MS,
  makePageReader,
  nameOf,
  sectionsOf,
} from "./docs-page-runner.ts";

const [INSTALL, UPGRADE, REMOVE] = sectionsOf("docs/install.md").filter(({ title }) =>
  title.endsWith("the npm package"),
);
const SECTIONS = [
  INSTALL!,
  ...sectionsOf("docs/operations.md").flatMap((section) =>
    section.title === "Upgrading a running cluster" ? [UPGRADE!, section] : [section],
  ),
];

let cluster: ObservedCluster;
let reader: PageReader;

describe.runIf(HAS_MACHINES)("the manual", { timeout: STEP_MS }, () => {
  beforeAll(async () => {
    cluster = observe(await makeSystemdMachines({ machines: 3, quorate: "npm package" }));
    reader = makePageReader(cluster.machines);
    await Promise.all([...cluster.machines.values()].map((machine) => machine.powerOn()));
  }, STEP_MS);
  afterAll(() => cluster?.close());

  for (const section of SECTIONS) {
    typeSection(section);
    if (section.title === "Making a cluster") {
      test("an address, a disk and a web server are configured", async () => {
        await reader.run("each", "apt install -y nginx-light && systemctl disable --now nginx", "");
        const node1 = cluster.machine("node1");
        await node1.must(
          `cat > site.crm <<'END'\n${SITE}END\nquorate configure load update site.crm`,
        );
        await cluster.settled();
      });
    }
  }

  test("no node was fenced, and all resources run", async () => {
    await cluster.settled();
    expect(cluster.fencings()).toEqual([]);
  });

  typeSection(REMOVE!);

  test("nothing is left on the node, and the others run everything", async () => {
    const left = "find /etc /usr /var /run -name '*quorate*' -not -path '/usr/sbin/*'";
    expect(await cluster.machine("node3").must(left)).toBe("");
    await cluster.settled(undefined, ["node1", "node2"]);
    expect(cluster.fencings()).toEqual([]);
  });
});

function typeSection({ title, steps }: GuideSection): void {
  const named = steps.map((step) => ({ step, name: nameOf(step) }));
  test.each(named)(`${title}: $name`, ({ step }) => follow(step));
}

async function follow(step: GuideStep): Promise<void> {
  if (step.kind === "command") return reader.run(step.on, step.command, step.want);
  if (step.kind !== "copy") throw new Error(`this page has no ${step.kind}`);
  const text = readFileSync(join(cluster.machine(step.node).root, step.path));
  for (const { root } of cluster.machines.values()) {
    writeFileSync(join(root, step.path), text, { mode: 0o600 });
  }
}
