/** AlarmService: answers the polls of this node's notifier. */
import type { BackgroundTasks } from "@quorate/policy-engine";
import { type Logger, type RpcService, rpcHandler } from "@quorate/runtime";
import {
  type AlarmServiceServer,
  AlarmServiceService,
  type PollAlarmsRequestProto,
  alarmStatusToProto,
} from "@quorate/wire";

export function createAlarmService({ alarms }: BackgroundTasks, log: Logger): RpcService {
  const implementation: AlarmServiceServer = {
    pollAlarms: rpcHandler(
      ({ uptimeMs }: PollAlarmsRequestProto) => alarmStatusToProto(alarms.poll(uptimeMs)),
      log,
    ),
  };
  return { definition: AlarmServiceService, implementation };
}
