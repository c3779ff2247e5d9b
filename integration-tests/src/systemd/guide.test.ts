/**
 * docs/install-npm.md and deploy/README.md, typed line by line on three Debian machines on which
 * nothing was installed. Between the sections they get resources, so that the later ones have
 * something to lose.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  type GuideSection,
  type GuideStep,
  guideSections,
  isAsShown,
} from "../testbed/guide-steps.ts";
import { installation } from "../testbed/installation.ts";
import { HAS_MACHINES, makeSystemdMachines } from "./machines/systemd-machines.ts";
import { SITE } from "./machines/files.ts";
import { type ObservedCluster, observe } from "./machines/observe.ts";

const [, INSTALL, UPGRADE, REMOVE] = sectionsOf("docs/install-npm.md");
const SECTIONS = [
  INSTALL!,
  ...sectionsOf("deploy/README.md").flatMap((section) =>
    section.title === "Upgrading a running cluster" ? [UPGRADE!, section] : [section],
  ),
];
/** Three machines install 200 packages at once. */
const STEP_MS = 20 * 60_000;
/** What these print comes true after a while. */
const IS_WATCHED = /^quorate status/;
const AGAIN_MS = 1_000;

/** What a node printed for the others stands in the page as `...`. */
const TOKEN = /--token (\w{20,})/;

let cluster: ObservedCluster;
let token = "";

describe.runIf(HAS_MACHINES)("the manual", { timeout: STEP_MS }, () => {
  beforeAll(async () => {
    cluster = observe(await makeSystemdMachines({ machines: 3, quorate: "npm package" }));
    await Promise.all([...cluster.machines.values()].map((machine) => machine.powerOn()));
  }, STEP_MS);
  afterAll(() => cluster?.close());

  for (const section of SECTIONS) {
    typeSection(section);
    if (section.title === "Making a cluster") {
      test("an address, a disk and a web server are configured", async () => {
        await type("each", "apt install -y nginx-light && systemctl disable --now nginx", "");
        const node1 = cluster.machine("node1");
        await node1.must(
          `cat > site.crm <<'END'\n${SITE}END\nquorate configure load update site.crm`,
        );
        await cluster.settled();
      });
    }
  }

  test("nobody was switched off, and everything runs", async () => {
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

function sectionsOf(page: string): readonly GuideSection[] {
  return guideSections(readFileSync(join(installation.root, page), "utf8"));
}

function typeSection({ title, steps }: GuideSection): void {
  const named = steps.map((step) => ({ step, name: nameOf(step) }));
  test.each(named)(`${title}: $name`, ({ step }) => follow(step));
}

function nameOf(step: GuideStep): string {
  if (step.kind === "copy") return `${step.path} of ${step.node} is copied`;
  return step.kind === "command" ? `${step.on}# ${step.command}` : step.kind;
}

async function follow(step: GuideStep): Promise<void> {
  if (step.kind === "command") return type(step.on, step.command, step.want);
  if (step.kind !== "copy") throw new Error(`this page has no ${step.kind}`);
  const text = readFileSync(join(cluster.machine(step.node).root, step.path));
  for (const { root } of cluster.machines.values()) {
    writeFileSync(join(root, step.path), text, { mode: 0o600 });
  }
}

async function type(on: string, shown: string, want: string): Promise<void> {
  const command = shown.replace("--token ...", `--token ${token}`);
  const names = on === "each" ? [...cluster.machines.keys()] : [on];
  await Promise.all(
    names.map(async (name) => {
      const limit = performance.now() + STEP_MS / 2;
      for (;;) {
        const { code, stdout, stderr } = await cluster.machine(name).run(command, STEP_MS);
        const printed = `${stdout}${stderr}`;
        token = TOKEN.exec(printed)?.[1] ?? token;
        if (code === 0 && (want === "" || isAsShown(printed, want))) return;
        if (!IS_WATCHED.test(command) || performance.now() > limit) {
          expect(`${name}: exit ${code}: ${printed}`).toBe(`${name}: exit 0: ${want}`);
        }
        await sleep(AGAIN_MS);
      }
    }),
  );
}
