import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";
import { beforeEach, expect, test } from "vitest";
import type { DeviceAdapter } from "../device-adapter.ts";
import { withHostListCache } from "./host-list-cache.ts";

let asked: string[];
let hosts: string[];
let off: DeviceResult["kind"];
let kept: DeviceAdapter;
beforeEach(() => {
  [asked, hosts, off] = [[], ["node1", "node2"], "done"];
  kept = withHostListCache({
    run: ({ action }) => {
      asked.push(action);
      const kind = action === "off" ? off : "done";
      return Promise.resolve({
        kind,
        powered: null,
        targets: action === "list" ? hosts : [],
        detail: "",
      } as DeviceResult);
    },
    close: () => {},
  });
});

/** Simulates a fencing: lists the hosts, then powers the host off. */
async function fence(
  host: string,
  parameters: Record<string, string> = { fs_name: "pvfs2" },
): Promise<string> {
  const device = { id: "d", agent: "external/pvfs2-stonith-plugin", parameters };
  const common = { device, target: null, plug: null, timeoutMs: 1_000 };
  const list: DeviceRun = { ...common, action: "list", actionName: "list", sought: host };
  const answer = await kept.run(list);
  if (answer.kind !== "done" || !answer.targets.includes(host)) return "not known";
  return (await kept.run({ ...common, action: "off", actionName: "off", target: host, plug: host }))
    .kind;
}

test("lists the hosts of the 2007 plug-in only once", async () => {
  expect([await fence("node1"), await fence("node2"), await fence("node1")]).toEqual([
    "done",
    "done",
    "done",
  ]);
  expect(asked).toEqual(["list", "off", "off", "off"]);
});

test("finds a host that was added after the list was cached", async () => {
  expect([await fence("node1"), await fence("node3")]).toEqual(["done", "not known"]);
  hosts = ["node1", "node3"];
  expect(await fence("node3")).toBe("done");
});

test("drops the cached list after a failure", async () => {
  await fence("node1");
  off = "unverified";
  await fence("node1");
  hosts = ["node2"];
  expect(await fence("node1")).toBe("not known");
});

test("never caches the list of other plug-ins, as virtual machines can move", async () => {
  await fence("node1", { hostlist: "node1" });
  hosts = [];
  expect(await fence("node1", { hostlist: "node1" })).toBe("not known");
});
