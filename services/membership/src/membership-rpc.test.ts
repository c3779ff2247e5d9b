/** A service's last progress report may arrive before its stream opens, or after it ends. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createRpcClient, serveRpc, silentLogger as log, unaryCall } from "@quorate/runtime";
import { MembershipServiceClient, partToProto } from "@quorate/wire";
import { expect, onTestFinished, test } from "vitest";
import { createMembershipRpc } from "./membership-rpc.ts";

const EXECUTOR = partToProto("executor");

async function start() {
  const dir = mkdtempSync(join(tmpdir(), "quorate-membership-"));
  const address = `unix:${dir}/s`;
  const inputs: string[] = [];
  const { service } = createMembershipRpc({
    present: () => null,
    progress: (part) => inputs.push(`progress ${part}`),
    partEnded: (part) => inputs.push(`ended ${part}`),
    log,
  });
  const server = await serveRpc({ addresses: [address], services: [service], log });
  const client = createRpcClient(MembershipServiceClient, address);
  onTestFinished(async () => {
    client.close();
    await server.close(100);
    rmSync(dir, { recursive: true });
  });
  return {
    inputs,
    report: () => unaryCall(client, "reportProgress", { part: EXECUTOR, diskWaitMs: 0 }, 60_000),
    watch: async (part: number) => {
      const stream = client.watch({ signIntervalMs: 1_000, part });
      stream.on("error", () => {}); // every stream is cancelled or cut
      await once(stream, "data");
      return stream;
    },
  };
}

test("a service's progress counts only while its end would be noticed", async () => {
  const { inputs, report, watch } = await start();
  await watch(partToProto("policyEngine"));
  await report();
  const stream = await watch(EXECUTOR);
  await report();
  stream.cancel();
  await expect.poll(() => inputs).toContain("ended executor");
  await report();
  expect(inputs).toEqual(["progress executor", "ended executor"]);
});

test("progress counts for an executor of 0.1.0, whose stream has no name", async () => {
  const { inputs, report, watch } = await start();
  await watch(0);
  await report();
  expect(inputs).toEqual(["progress executor"]);
});
