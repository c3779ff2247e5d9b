import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { AgentPlaces } from "@quorate/machine/agents";
import { agentDirectoriesOf } from "./agent-directories.ts";

test("uses the default directories if the configuration has no paths", async () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-places-"));
  const file = join(directory, "quorate.yaml");
  const read = (more: string, env = {}): Promise<AgentPlaces> => {
    const nodes = "nodes: [{ name: n1, address: 127.0.0.1 }]";
    const nats = "nats: { servers: [nats://127.0.0.1:4222] }";
    writeFileSync(file, `cluster: c\nnode: n1\n${nodes}\n${nats}\n${more}`);
    return agentDirectoriesOf({ env: { ...env, QUORATE_CONFIG: file } });
  };
  try {
    const usual = await read("");
    expect(usual.host.node).toBe("n1");
    expect(await read("paths: {}\n")).toEqual(usual);
    const own = await read("paths: { ocfAgents: [/opt/agents] }\n");
    expect(own).toEqual({ ...usual, resourceAgents: ["/opt/agents"] });
    const other = await read("paths: {}\n", { QUORATE_PATHS_OCF_AGENTS: "/opt/agents" });
    expect(other).toEqual(own);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
