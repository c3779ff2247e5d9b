/** AlarmService: answers the polls of this node's notifier. */
import type { BackgroundTasks } from "@quorate/policy-engine";
import { type Logger, type RpcService, rpcHandler } from "@quorate/runtime";
import {
  type AlarmServiceServer,
  AlarmServiceService,
  type PollAlarmsRequestProto,
  alarmStatusToProto,
} from "@quorate/wire";

export function createAlarmService(tasks: BackgroundTasks, log: Logger): RpcService {
  const implementation: AlarmServiceServer = {
    pollAlarms: rpcHandler(({ uptimeMs, sinks, reach }: PollAlarmsRequestProto) => {
      tasks.recipients.onOwnSinks(sinks);
      tasks.handover.onReport(reach);
      return alarmStatusToProto(tasks.alarms.poll(uptimeMs));
    }, log),
  };
  return { definition: AlarmServiceService, implementation };
}
