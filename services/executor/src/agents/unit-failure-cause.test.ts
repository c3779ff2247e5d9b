import { type UnitStatus, parseUnitStatuses } from "@quorate/ocf";
import { expect, test } from "vitest";
import { findUnitFailureCause } from "./unit-failure-cause.ts";

const FSCK = "systemd-fsck@dev-sdb.service";
const UNITS: Readonly<Record<string, string>> = {
  "web.service": "Requires=srv.mount sys-subsystem-net-devices-eth9.device",
  "srv.mount": `Requires=dev-sdb.device ${FSCK}`,
  "dev-sdb.device": "ActiveState=active",
};
const failed = (result: string): string => `ActiveState=failed\nResult=${result}`;

test.each([
  { name: "an absent network device", changes: {}, want: null },
  { name: "an absent disk", changes: { "dev-sdb.device": "ActiveState=inactive" }, want: "disk" },
  { name: "a failed fsck", changes: { [FSCK]: failed("exit-code") }, want: "refusal" },
  { name: "a mount that hangs", changes: { "srv.mount": failed("timeout") }, want: "timeout" },
  { name: "an unknown state", changes: { [FSCK]: "ActiveState=odd" }, want: "timeout" },
  {
    name: "the service's own error",
    changes: { "web.service": failed("exit-code"), "dev-sdb.device": "ActiveState=inactive" },
    want: null,
  },
])("$name gives $want", async ({ changes, want }) => {
  const changed = new Map(Object.entries(changes));
  const show = async (units: readonly string[]): Promise<ReadonlyMap<string, UnitStatus>> => {
    const blocks = units.map((id) =>
      [`Id=${id}`, "ActiveState=inactive", "Result=success", UNITS[id], changed.get(id)]
        .filter((line) => line !== undefined)
        .join("\n"),
    );
    return parseUnitStatuses(units, blocks.join("\n\n")) ?? Promise.reject(new Error("unknown"));
  };
  const web = (await show(["web.service"])).get("web.service")!;
  expect(await findUnitFailureCause(web, show)).toBe(want);
});
