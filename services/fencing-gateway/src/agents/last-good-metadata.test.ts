import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { silentLogger } from "@quorate/runtime";
import { expect, onTestFinished, test } from "vitest";
import { createFenceAgents } from "./fence-agent.ts";
import { withLastGoodMetadata } from "./last-good-metadata.ts";

const FABRIC = `#!/bin/sh
echo '<resource-agent name="fence_own"><actions><action name="on" automatic="1"/>
<action name="off"/><action name="status"/></actions></resource-agent>'
`;

test("an agent that breaks keeps its metadata across a restart of the gateway", async () => {
  const directory = await mkdtemp(join(tmpdir(), "quorate-metadata-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const readWith = async (script) => {
    await writeFile(join(directory, "fence_own"), script, { mode: 0o755 });
    const adapter = withLastGoodMetadata(createFenceAgents({ directories: [directory] }), {
      file: join(directory, "fence-agents.json"),
      log: silentLogger,
    });
    const device = { id: "d", agent: "fence_own", parameters: {} };
    const action = { action: "metadata", actionName: "metadata", target: null, plug: null };
    return (await adapter.run({ device, ...action, timeoutMs: 60_000 })).declared;
  };
  const [broken, declared] = ["#!/bin/sh\nexit 1\n", { actions: ["status"], isOnAutomatic: true }];
  expect(await readWith(broken)).toBeUndefined();
  expect(await readWith(FABRIC)).toEqual(declared);
  expect(await readWith(broken)).toEqual(declared);
});
