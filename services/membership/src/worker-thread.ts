/** Entry module of the worker thread that `startMembershipWorker` starts. */
import { setPriority } from "node:os";
import { parentPort, workerData } from "node:worker_threads";
import { isQuorateError } from "@quorate/core";
import { createLogger, systemClock } from "@quorate/runtime";
import { createMembershipService } from "./service.ts";
import type { MembershipThreadData, ThreadReply, ThreadRequest } from "./worker.ts";

const { config, signs } = workerData as MembershipThreadData;
const log = createLogger({ service: "membership", node: config.node, level: config.log.level });
const membership = createMembershipService({
  config,
  log,
  clock: systemClock,
  signs,
});
const post = (reply: ThreadReply): void => parentPort?.postMessage(reply);

try {
  setPriority(-20); // on Linux this affects only the calling thread
} catch (error) {
  log.debug({ error }, "could not raise the scheduling priority");
}

parentPort?.on("message", (request: ThreadRequest) => {
  switch (request.kind) {
    case "close":
      return void membership.close().then(() => post({ kind: "closed" }));
    case "network":
      return void membership.useNetwork(request.config);
    case "logLevel":
      return log.setLevel(request.level);
  }
});

try {
  await membership.start();
  post({ kind: "started" });
} catch (error) {
  if (!isQuorateError(error)) throw error;
  post({ kind: "refused", code: error.code, message: error.message });
}
