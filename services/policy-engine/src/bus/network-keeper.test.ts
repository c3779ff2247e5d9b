import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Command, KeptDocument } from "@quorate/replica";
import { DEFAULT_PORTS, networkText } from "@quorate/core";
import { createLogger, parseConfig, systemClock } from "@quorate/runtime";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createNetworkKeeper } from "./network-keeper.ts";

const NETWORK = {
  nodes: ["n1", "n2"].map((name, at) => ({ name, address: `10.0.0.${at + 1}`, witness: false })),
  links: [],
  ports: DEFAULT_PORTS,
};

let data = "";
beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), "quorate-network-"));
});
afterEach(() => rmSync(data, { recursive: true, force: true }));

test("the leader of a new cluster gives it the addresses of quorate.yaml; then every node has the file", async () => {
  const text = { cluster: "c", node: "n1", paths: { data }, initialNetwork: NETWORK };
  const config = parseConfig({ file: "q", text: JSON.stringify(text), env: {} });
  const documents = new Map<string, KeptDocument>();
  const replica = { documents, lastChange: { atMs: 0 } };
  const keeper = createNetworkKeeper({
    config,
    engine: { replica, raftStatus: { leader: "n1" } } as never,
    requests: {
      submit: async (make: (id: string) => Command) => {
        const command = make("1");
        if (command.kind === "document")
          documents.set(command.name, { version: 7, text: command.text });
      },
    } as never,
    clock: systemClock,
    log: createLogger({ service: "test", node: "n1", level: "fatal" }),
  });
  const file = join(data, "network.json");
  await new Promise((resolve) => setTimeout(resolve, 600));
  expect([documents.size, existsSync(file)]).toEqual([0, false]); // nobody has founded it yet
  replica.lastChange = { atMs: 1 };
  await expect.poll(() => existsSync(file)).toBe(true);
  expect(readFileSync(file, "utf8")).toBe(networkText(NETWORK));
  await keeper.close();
});
