/** The recipe for NFS on a shared disk, as typed, while clients write and hold locks. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { formCluster } from "../machines/form-cluster.ts";
import { HAS_UML, type UmlMachines } from "../machines/uml-machines.ts";
import { LIMIT_MS, follow, makeSite, move, rolesOf, stepsOf, untilOkAndReady } from "./site.ts";
import { type Writers, startWriters } from "./writers.ts";

let site: UmlMachines;
let writers: Writers;

// Skipped without root or User-mode Linux
describe.runIf(HAS_UML)("NFS on a shared disk", { timeout: LIMIT_MS }, () => {
  beforeAll(async () => {
    site = await makeSite({ isShared: true });
    await site.powerOn();
  }, LIMIT_MS);
  afterAll(() => site?.close());

  test("the recipe works as typed, with locks before any reboot", async () => {
    await formCluster(site, { nodeOptions: "--single-process" });
    await follow(
      site,
      ["Prepare the nodes", "A shared disk", "Mount it"].flatMap((title) => stepsOf(title)),
    );
    writers = await startWriters(site);
    await writers.verify();
    await untilOkAndReady(site.machine("node1"));
  });

  test.each(["away", "back"])("a move %s keeps writes and locks, and fences nobody", async () => {
    await move(site);
    await writers.verify();
    expect(site.fencings()).toEqual([]);
  });

  test("a power cut of the server keeps writes and locks", async () => {
    const { server, standby } = await rolesOf(site);
    await server.powerCut();
    await writers.untilWriting();
    await standby.must("quorate wait healthy --timeout 8min");
    await writers.verify();
    expect(site.fencings()).toEqual([]);
  });
});
