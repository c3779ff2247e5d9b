import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";
import { beforeEach, expect, test } from "vitest";
import type { DeviceAdapter } from "../device-adapter.ts";
import { keepHosts } from "./kept-hosts.ts";

let asked: string[];
let hosts: string[];
let off: DeviceResult["kind"];
let kept: DeviceAdapter;
beforeEach(() => {
  [asked, hosts, off] = [[], ["node1", "node2"], "done"];
  kept = keepHosts({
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

/** As for a fencing of the host: which it knows, then off. */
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

test("the plug-in of 2007 is asked once for its hosts", async () => {
  expect([await fence("node1"), await fence("node2"), await fence("node1")]).toEqual([
    "done",
    "done",
    "done",
  ]);
  expect(asked).toEqual(["list", "off", "off", "off"]);
});

test("a host that is new in its file is found", async () => {
  expect([await fence("node1"), await fence("node3")]).toEqual(["done", "not known"]);
  hosts = ["node1", "node3"];
  expect(await fence("node3")).toBe("done");
});

test("after a failure it is asked again", async () => {
  await fence("node1");
  off = "unverified";
  await fence("node1");
  hosts = ["node2"];
  expect(await fence("node1")).toBe("not known");
});

test("what feeds virtual machines is asked each time: they move", async () => {
  await fence("node1", { hostlist: "node1" });
  hosts = [];
  expect(await fence("node1", { hostlist: "node1" })).toBe("not known");
});
