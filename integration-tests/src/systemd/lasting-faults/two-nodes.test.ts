/** The failure matrix on two machines. docs/internals/tests.md says how to select cases. */
import { setTimeout as sleep } from "node:timers/promises";
import { RACE_DELAY_MS } from "@quorate/policy-engine";
import { describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { plannedCells } from "./case-plan.ts";
import { chooseVictim } from "./choose-victim.ts";
import { SETTINGS } from "./lab.ts";
import { cutLink } from "./network-faults.ts";
import { LIMIT_MS, shareLab, testCells } from "./shared-lab.ts";
import { watchAsUser } from "./user-view.ts";

/** Without an announcement, either node would have fenced its peer long before this time. */
const AWAY_MS = 2 * (SETTINGS.pauseToleranceMs + RACE_DELAY_MS);
const SERVER_PID = "cat /run/nginx.pid";

describe.runIf(HAS_MACHINES)("two nodes", { timeout: LIMIT_MS }, () => {
  const lab = shareLab(2);

  test("a standby whose pause was announced loses its link, and nothing stops", async () => {
    const target = await chooseVictim(lab(), "standby");
    const primary = target.peers[0]!;
    const expectPause = `quorate node expect-pause ${target.victim.name}`;
    const server = await primary.must(SERVER_PID);
    await primary.must(`${expectPause} --for 2min`);
    const user = watchAsUser(lab());
    try {
      await cutLink(target, () => sleep(AWAY_MS));
      expect(user.switchedOff(), "machines that were switched off").toEqual([]);
      await lab().restore();
      expect(user.switchedOff(), "machines that were switched off later").toEqual([]);
      expect(await primary.must(SERVER_PID)).toBe(server);
    } finally {
      expect.soft(user.stop(), "resources on two machines").toEqual([]);
    }
    await primary.must(`${expectPause} --cancel`);
  });

  testCells(lab, plannedCells("two", process.env["QUORATE_TEST_VICTIMS"]));
});
