/**
 * Draws healthy and broken clusters from a seed. Each time the active node then loses its power,
 * and the service must do what the readiness predicted.
 */
import { Prng } from "@quorate/core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startSystemdCluster } from "../machines/cluster.ts";
import { shuffled } from "../year/plan.ts";
import { FAULTS } from "./faults.ts";
import { SITE_OPTIONS, type Site, VALID_STATUS_URL, WAIT, rowOf, siteOf } from "./site.ts";

const NOT_CONFIGURED = 6;
const SEED = Number(process.env["QUORATE_TEST_SEED"] ?? 1);
const TRIALS = Number(process.env["QUORATE_TEST_TRIALS"] ?? 6);

describe.each([3, 2])(`%i nodes, seed ${SEED}`, { timeout: 600_000 }, (machines) => {
  const prng = new Prng(SEED * 10 + machines);
  const faults = shuffled(
    FAULTS.filter(({ isSlow }) => isSlow !== true),
    prng,
  );
  /** The trials take turns: every standby is broken, or only one, or none. */
  const trials = Array.from({ length: TRIALS }, (_, at) => {
    const count = machines - 1 - (at % machines);
    const fault = faults[at % faults.length]!;
    return { fault, count, name: count === 0 ? "healthy" : `on ${count}, ${fault.name}` };
  });
  let site: Site;

  beforeAll(async () => {
    site = siteOf(await startSystemdCluster({ ...SITE_OPTIONS, machines }));
    // The fenced node must stay off, or the service would return to it
    await site.on(["node1"], "quorate property set stonith-action=off");
    await site.on(["node1"], `quorate ${VALID_STATUS_URL} && quorate wait healthy`);
  }, 600_000);
  afterAll(() => site?.cluster.close());

  /** True once the cluster has given up, and not only between two attempts. */
  async function hasGivenUp(node: string): Promise<boolean> {
    const { problems, twoNodes } = await site.cluster.status(node);
    return (
      twoNodes?.phase === "fence-failed" || problems.some(({ severity }) => severity === "critical")
    );
  }

  async function failedStartCode(observer: string, node: string): Promise<number> {
    const find = async () =>
      (await site.cluster.status(observer)).failedOperations.find(
        (one) => one.node === node && one.task === "start",
      );
    await expect.poll(find, WAIT).toBeDefined();
    return (await find())!.rc;
  }

  test.each(trials)("$name", async ({ name, fault, count }) => {
    const { cluster } = site;
    const { active, standbys } = await site.roles();
    const broken = shuffled(standbys, prng).slice(0, count);
    const observer = standbys[0]!;
    await site.on(broken, fault.make);
    const readiness = await cluster.client(observer).readiness();
    const { verdict, moves } = rowOf(readiness, active);
    const healthy = standbys.find((node) => !broken.includes(node));
    console.log(`${name} (${broken.join(" ")}): predicted ${verdict} ${moves[0]?.to[0] ?? ""}`);
    if (count === 0) expect(verdict).toBe("yes");

    await cluster.machine(active).powerCut();
    const places = () => site.placesOfWeb(observer);
    if (verdict !== "yes") expect(verdict).toBe("no");
    // A healthy standby helps unless the start on the broken one fails as its validation did
    const isAssumed = verdict === "no" && healthy !== undefined;
    if (isAssumed) expect(readiness.warnings.join()).toMatch(/Its start is assumed to do the same/);
    if (verdict === "yes") {
      await expect.poll(places, WAIT).toEqual(Array(5).fill(moves[0]!.to[0]));
    } else if (isAssumed && (await failedStartCode(observer, broken[0]!)) !== NOT_CONFIGURED) {
      console.log("the start failed as predicted, but not with the exit code of the validation");
      await expect.poll(places, WAIT).toEqual(Array(5).fill(healthy));
    } else {
      await expect.poll(() => hasGivenUp(observer), WAIT).toBe(true);
      expect((await places()).filter((node) => standbys.includes(node!)).length).toBeLessThan(5);
    }

    await site.on(broken, `${fault.repair} && sync`);
    const isFenced = async () =>
      (await cluster.status(observer)).nodes.some((one) => one.name === active && !one.unclean);
    await expect.poll(isFenced, WAIT).toBe(true);
    if (!cluster.machine(active).isOn()) await cluster.machine(active).powerOn();
    await site.on([observer], "quorate resource cleanup");
    await cluster.settled();
    await expect.poll(() => hasGivenUp(observer), WAIT).toBe(false);
  });
});
