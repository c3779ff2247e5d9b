/** Tests how a running service follows changes to network.json and to the cluster key. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ClusterNetwork, networkText, withAddress, withLink } from "@quorate/core";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { LastGood } from "../config/last-good-config.ts";
import type { ReloadPlan } from "../config/plan-reload.ts";
import { Reloads } from "./reloads.ts";
import { ServiceSettings } from "./service-settings.ts";

const NETWORK: ClusterNetwork = {
  nodes: [
    { name: "n1", address: "127.0.0.1", witness: false },
    { name: "n2", address: "127.0.0.2", witness: false },
  ],
  links: [],
  ports: { nats: 4_222, routes: 6_222, control: 7_421 },
};

let dir = "";
beforeEach(() => {
  vi.spyOn(process.stdout, "write").mockReturnValue(true);
  dir = mkdtempSync(join(tmpdir(), "quorate-settings-"));
  writeFileSync(join(dir, "key"), "key-of-the-cluster", { mode: 0o600 });
  write(NETWORK);
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(dir, { recursive: true, force: true });
});

function write(network: ClusterNetwork): void {
  writeFileSync(join(dir, "network.json"), networkText(network));
}

function changed(change: ReturnType<typeof withAddress>): ClusterNetwork {
  if (!change.ok) throw new Error(change.error);
  write(change.value);
  return change.value;
}

function configure(more = ""): string {
  const file = join(dir, "q.yaml");
  const paths = `{ data: ${dir}, run: ${dir}, keyFile: ${dir}/key, bootId: ${dir}/key }`;
  writeFileSync(file, `cluster: c\nnode: n1\npaths: ${paths}\n${more}`);
  return file;
}

test("applies each network change once, without applying other edits to quorate.yaml", async () => {
  const options = { service: "membership", file: configure(), env: {} } as const;
  const settings = new ServiceSettings(options);
  await settings.started();
  const plans: ReloadPlan[] = [];
  const poll = async (): Promise<readonly string[] | undefined> => {
    const before = plans.length;
    await settings.takeNetwork(async (plan) => void plans.push(plan));
    return plans.at(before)?.taken;
  };
  expect(await poll()).toBeUndefined();
  configure("membership: { deadTimeMs: 900 }\n"); // an edit that was not reloaded
  const addresses = { n1: "127.0.1.1", n2: "127.0.1.2" };
  const more = changed(withLink(NETWORK, { name: "san", port: 7_694, addresses }));
  expect(await poll()).toEqual(["membership.links"]);
  expect(settings.config.membership).toMatchObject({ deadTimeMs: 600, links: [{ name: "san" }] });
  changed(withAddress(more, { node: "n2", address: "127.0.0.9", link: null }));
  expect([await poll(), await poll()]).toEqual([["nodes", "nats.servers"], undefined]);
  expect(settings.config.nats.servers).toContain("nats://127.0.0.9:4222");
  expect(new LastGood(options).network?.text).toContain("127.0.0.9");
  // A truncated file, and a file without this node.
  for (const text of ["{", networkText(NETWORK).replace('"n1"', '"n7"')]) {
    writeFileSync(join(dir, "network.json"), text);
    expect(await poll()).toBeUndefined();
  }
  expect(settings.config.nodes).toHaveLength(2);
});

test("a service that fails to apply the change keeps its configuration", async () => {
  const settings = new ServiceSettings({ service: "executor", file: configure(), env: {} });
  changed(withAddress(NETWORK, { node: "n2", address: "127.0.0.9", link: null }));
  await settings.takeNetwork(() => Promise.reject(new Error("no")));
  expect(settings.config.nats.servers).toContain("nats://127.0.0.2:4222");
});

test("a start without the key file uses the last usable key, and not a replaced one", async () => {
  const options = { service: "policy-engine", file: configure(), env: {} } as const;
  const settings = new ServiceSettings(options);
  await settings.started();
  vi.spyOn(process, "on").mockReturnValue(process);
  const reloads = new Reloads(settings, async () => {});
  onTestFinished(() => reloads.end());
  reloads.begin();
  const keyFile = join(dir, "key");
  const saved = (): string => readFileSync(new LastGood(options).copyOf(keyFile), "utf8").trim();
  writeFileSync(keyFile, "new-key-of-the-cluster\n");
  await expect.poll(saved, { timeout: 10_000 }).toBe("new-key-of-the-cluster");
  writeFileSync(keyFile, "truncated");
  await settings.keepKey();
  const { paths } = new ServiceSettings(options).config;
  expect(readFileSync(paths.keyFile, "utf8")).toBe("new-key-of-the-cluster\n");
});
