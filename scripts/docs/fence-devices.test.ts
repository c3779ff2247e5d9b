/**
 * Re-measures a few cells of the table in scripts/fencing-matrix/outcomes.md. Measuring all cells
 * would take minutes.
 */
import { expect, test } from "vitest";
import type { Setting } from "../fencing-matrix/device-fault-cases.ts";
import { type Agent, measure } from "../fencing-matrix/measure.ts";
import { type SlowBmc, measureSlowReboot } from "../fencing-matrix/slow-bmcs.ts";
import { PAGE, readOutcome } from "../fencing-matrix/update-docs-table.ts";
import { readText } from "./project-files.ts";

test.concurrent.each<Setting & { readonly agent: Agent }>([
  { agent: "apc-pdu-snmp", action: "off", condition: "works" },
  { agent: "apc-pdu-snmp", action: "off", condition: "breaks off midway" },
  { agent: "apc-pdu-snmp", action: "status", condition: "unreachable" },
  { agent: "apc-pdu-ssh", action: "reboot", condition: "works" },
  { agent: "apc-pdu-ssh", action: "off", condition: "wrong login" },
  { agent: "apc-pdu-ssh", action: "list", condition: "answers garbage" },
  { agent: "apc-pdu-hybrid", action: "off", condition: "hangs" },
  { agent: "baytech-rpc", action: "on", condition: "works" },
  { agent: "redfish", action: "off", condition: "breaks off midway" },
])("$agent: $action, $condition", async (cell) => {
  expect(readOutcome(readText(PAGE), cell)).toBe(await measure(cell.agent, cell));
});

test.concurrent.each<SlowBmc>([
  { name: "is busy", busyMs: 1_000 },
  { name: "leaves a status request unanswered", dropsStatus: true },
])("redfish reboots through a BMC that $name", async (bmc) => {
  const { reply, isOnAgain } = await measureSlowReboot(bmc, 8_000);
  expect([reply.outcome, isOnAgain]).toEqual(["succeeded", true]);
});
