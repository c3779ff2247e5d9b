/** The entry point of quorate-watchdog, the self-fencing service. Read next: service.ts. */
import {
  createRpcClient,
  lockService,
  notifySystemd,
  openDirectDisks,
  readBootId,
  resetThisMachine,
  runUntilSignal,
  serviceAddress,
  startService,
  strictUnaryCall,
} from "@quorate/runtime";
import { WatchdogServiceClient, standingFromProto } from "@quorate/wire";
import { openWatchdog } from "./device.ts";
import { type WatchdogService, createWatchdogService } from "./service.ts";

const STOP_DEADLINE_MS = 10_000;
/**
 * The timeout of a query to the policy-engine. The lease counts from the start of the query, so a
 * later answer would leave too little of the lease.
 */
const ANSWER_MS = 2_000;

const { config, log, settings } = startService("watchdog");
const { device, leaseMs, timeoutMs, sbdDevices: paths } = config.watchdog;
const disks = openDirectDisks();
/** Has its own queues, so that a stalled write of a boot list delays no poll. */
const bootListDisks = openDirectDisks();
const diskPorts = { access: disks.access, bootListAccess: bootListDisks.access };
let service: WatchdogService | null = null;

await runUntilSignal({
  log,
  settings,
  locksMemory: true,
  isRealTime: true,
  deadlineMs: STOP_DEADLINE_MS,
  start: async () => {
    await lockService({ service: "watchdog", config, log });
    notifySystemd(["READY=1"]);
    if (device === null) return log.info({}, "watchdog.device is not configured: nothing to do");
    const bootId = await readBootId(config.paths.bootId);
    const address = serviceAddress(config.paths.run, "policy-engine");
    const client = createRpcClient(WatchdogServiceClient, address);
    service = createWatchdogService({
      leaseMs,
      timeoutMs,
      device: openWatchdog({ device }),
      reset: () => resetThisMachine(config),
      log,
      ...(paths.length === 0 ? {} : { sbd: { node: config.node, bootId, paths, ...diskPorts } }),
      ask: async (session, { number, resetsWithinMs, isDisarming = false, sbd }, sbdProblem) => {
        const request = {
          bootId,
          session,
          number,
          disarming: isDisarming,
          resetsWithinMs: resetsWithinMs ?? undefined,
          sbd,
          sbdProblem: sbdProblem ?? undefined,
        };
        const answer = await strictUnaryCall(client, "mayLive", request, ANSWER_MS);
        const standing = standingFromProto(answer.standing);
        const { announcedSbd = null } = answer;
        return {
          standing,
          announcedMs: answer.announcedMs ?? null,
          leastLeaseMs: answer.leastLeaseMs ?? 0,
          resetsWithinMsMax: answer.resetsWithinMsMax ?? Number.POSITIVE_INFINITY,
          bootIds: answer.bootIds,
          ...(announcedSbd === null ? {} : { announcedSbd }),
        };
      },
    });
    service.start();
  },
  stop: [
    ["close the watchdog", async () => service?.close()],
    ["close the SBD devices", async () => disks.close()],
    ["stop writing boot lists", async () => bootListDisks.close()],
  ],
});
