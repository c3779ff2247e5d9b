import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { type InspectServiceServer, InspectServiceService, readinessToProto } from "@quorate/wire";
import { expect, onTestFinished, test } from "vitest";
import { connectClient } from "./index.ts";

test("the yes of an older node, which ignores `lose`, is no answer about that loss", async () => {
  const folder = mkdtempSync(join(tmpdir(), "inspect-"));
  const address = `unix:${folder}/socket`;
  const older = { verdict: "yes", nodes: [], warnings: [], atMs: 1, notChecked: [] } as const;
  const absent = { unavailable: [], domains: [], asked: null, unfencedWithoutPower: [] };
  const readiness: InspectServiceServer["readiness"] = (_, answer) =>
    answer(null, readinessToProto({ ...older, ...absent }));
  const server = new Server();
  server.addService(InspectServiceService, { readiness });
  await promisify(server.bindAsync.bind(server))(address, ServerCredentials.createInsecure());
  const client = connectClient({ address });
  onTestFinished(() => {
    client.close();
    server.forceShutdown();
    rmSync(folder, { recursive: true });
  });
  expect((await client.readiness()).verdict).toBe("yes");
  await expect(client.readiness({ lose: ["room-a"] })).rejects.toThrow(/Upgrade it/);
});
