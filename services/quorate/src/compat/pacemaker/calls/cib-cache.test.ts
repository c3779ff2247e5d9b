import type { QuorateClient } from "@quorate/client";
import { beforeEach, expect, test } from "vitest";
import { withCibCache } from "./cib-cache.ts";

let nowMs: number;
let numUpdates: number;
let dc: string;
let asked: string[];
let client: QuorateClient;
beforeEach(() => {
  [nowMs, numUpdates, dc, asked] = [0, 1, "n1", []];
  const cibQuery: QuorateClient["cibQuery"] = async (section = "all") => {
    asked.push(section);
    const version = { adminEpoch: 0, epoch: 1, numUpdates };
    return { xml: `${section} ${numUpdates} ${dc}`, version, dc, haveQuorum: true };
  };
  client = withCibCache({ cibQuery } as QuorateClient, () => nowMs);
});

const read = async (): Promise<string> => (await client.cibQuery()).xml;

test("fetches the full CIB only once while it is unchanged", async () => {
  expect([await read(), await read(), await read()]).toEqual(["all 1 n1", "all 1 n1", "all 1 n1"]);
  expect(asked).toEqual(["all", "crm_config", "crm_config"]);
});

test("refetches immediately after a new version or a new DC", async () => {
  await read();
  numUpdates = 2;
  expect(await read()).toBe("all 2 n1");
  dc = "n2";
  expect(await read()).toBe("all 2 n2");
});

test("refetches the full CIB after a minute", async () => {
  await read();
  nowMs = 60_001;
  await read();
  expect(asked).toEqual(["all", "all"]);
});

test("bypasses the cache for a section or a `latest` query", async () => {
  await read();
  await client.cibQuery("status");
  await client.cibQuery("all", { latest: true });
  expect(asked).toEqual(["all", "status", "all"]);
});
