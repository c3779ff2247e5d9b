import type { Appearances, Operation } from "@quorate/executor";
import { expect, test } from "vitest";
import { PatrolWatches } from "./patrol-watches.ts";

function probe(resource: string, name: string, parameters = {}): Operation {
  const agent = { class: name.split(":")[0]!, provider: null, type: name.split(":")[1]! };
  const call = { task: "monitor", intervalMs: 0, timeoutMs: 1, targetRc: 7, meta: {} };
  return { transitionKey: "", resource, agent, parameters, ...call };
}

test("an appearance names its resources, and only a new list renews the watch", () => {
  const lists: Appearances[] = [];
  const signs: string[] = [];
  let appear = (_name: string): void => {};
  const watches = new PatrolWatches(
    (wanted, onAppeared) => {
      lists.push(wanted);
      appear = onAppeared;
    },
    (resource) => signs.push(resource),
  );
  const probes = [
    probe("web", "systemd:nginx"),
    probe("disk", "ocf:Filesystem", { device: "/dev/a", directory: "/srv" }),
    probe("ip", "ocf:IPaddr2", { ip: "10.0.0.9" }),
    probe("other", "ocf:Dummy"),
  ];
  watches.update([]);
  watches.update(probes);
  watches.update([...probes, probe("web2", "systemd:nginx")]);
  expect(lists).toEqual([
    { units: ["nginx.service"], directories: ["/srv"], addresses: ["10.0.0.9"] },
  ]);
  for (const name of ["/srv", "nginx.service"]) appear(name);
  expect(signs).toEqual(["disk", "web", "web2"]);
});
