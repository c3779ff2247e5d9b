/**
 * The recipe for NFS on DRBD, as typed, and then under twenty steps while clients write and hold
 * locks. QUORATE_TEST_SEED draws another order.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { formCluster } from "../machines/form-cluster.ts";
import { HAS_UML, type UmlMachines } from "../machines/uml-machines.ts";
import { drawSteps, expectNotReady, expectStaleCopy } from "./drbd-steps.ts";
import {
  LIMIT_MS,
  follow,
  makeSite,
  rolesOf,
  stepsOf,
  untilOkAndReady,
  untilPrints,
} from "./site.ts";
import { type Writers, startWriters } from "./writers.ts";

const SEED = Number(process.env["QUORATE_TEST_SEED"] ?? 1);
const RECIPE = "/usr/lib/quorate/deploy/examples/nfs-drbd.crm";
const INSTALL_TOOLS = "/usr/lib/quorate/deploy/crm-tools/install.sh";

let site: UmlMachines;
let writers: Writers;

// Skipped without root or User-mode Linux
describe.runIf(HAS_UML)(`NFS on DRBD, seed ${SEED}`, { timeout: LIMIT_MS }, () => {
  beforeAll(async () => {
    site = await makeSite({ isShared: false });
    await site.powerOn();
  }, LIMIT_MS);
  afterAll(() => site?.close());

  test("the recipe works as typed", async () => {
    await formCluster(site);
    await follow(
      site,
      ["Prepare the nodes", "Two nodes with DRBD", "Mount it"].flatMap((title) => stepsOf(title)),
    );
    writers = await startWriters(site);
    await expectRecovery();
  });

  test("the checks notice a missing write and a missing lock", async () => {
    const { server } = await rolesOf(site);
    const lost = "touch /mnt/v3/empty && records lost /mnt/v3/empty 3";
    expect(await site.machine("client").must(lost)).toBe("3\n");
    const { stderr } = await server.run("records locked /srv/nfs/files/empty");
    expect(stderr).toContain("is not locked");
  });

  test.each(drawSteps(SEED).map((step) => [step.name, step] as const))(
    "step %$: %s",
    async (_, step) => {
      const roles = await rolesOf(site);
      const booting = step.boots?.map((role) => roles[role]) ?? [];
      const boots = site.nodes.map((node) => node.boots() + Number(booting.includes(node)));
      const fencings = site.fencings().length;
      await step.perform({ site, writers, ...roles });
      await expectRecovery();
      const fenced = site
        .fencings()
        .slice(fencings)
        .map(({ node }) => node);
      expect(fenced).toEqual(step.fences === undefined ? [] : [roles[step.fences].name]);
      expect(site.nodes.map((node) => node.boots())).toEqual(boots);
    },
  );

  test("without the tools of DRBD's handler, the cluster is not ready", async () => {
    const { server } = await rolesOf(site);
    await server.must(`${INSTALL_TOOLS} --remove`);
    await expectNotReady(server);
    await untilPrints(server, "quorate health", /WARNING crm-tools-missing/);
    const loaded = await server.must(`sed s/timeout=240s/timeout=241s/ ${RECIPE} >changed.crm &&
      quorate configure load update changed.crm 2>&1`);
    expect(loaded).toMatch(/nfs-drbd\s+may\s+freeze/);
    await server.must(`${INSTALL_TOOLS} && sync && quorate readiness`);
    await expectRecovery();
  });

  test("a revert during a cut replication link keeps DRBD's ban", async () => {
    const { server, standby } = await rolesOf(site);
    const [, epoch] = / epoch="(\d+)/.exec(await server.must("quorate cib query"))!;
    await server.must("quorate property set batch-limit=7");
    await standby.setLink(1, false);
    await untilPrints(server, "quorate configure show", /drbd-fence-by-handler/);
    await server.must(`quorate cib revert ${epoch}`);
    const shown = await server.must("quorate configure show");
    await standby.setLink(1, true);
    expect(shown).toContain("drbd-fence-by-handler");
    expect(shown).not.toContain("batch-limit");
    await expectRecovery();
  });

  test("a Diskless replica is neither OK nor READY, and holds a move", async () => {
    const roles = await rolesOf(site);
    await roles.standby.must("drbdadm detach nfs");
    await expectStaleCopy(roles, /Diskless/);
    await roles.standby.must("drbdadm attach nfs");
    await expectRecovery();
  });

  test("at the end, the cluster is ready", () => untilOkAndReady(site.machine("node1")));
});

/** The cluster must call itself healthy again, and DRBD and the clients must agree. */
async function expectRecovery(): Promise<void> {
  const node = site.machine("node1");
  const drbd = await node.must("quorate wait healthy --timeout 8min && cat /proc/drbd");
  expect(drbd).toMatch(/cs:Connected ro:\S*Primary\S* ds:UpToDate\/UpToDate/);
  await untilPrints(node, "quorate health", /^Health: OK/);
  expect(await node.must("cibadmin --query --scope constraints")).not.toContain("drbd-fence");
  await writers.verify();
  process.stdout.write(`${await writers.report()}\n`);
}
