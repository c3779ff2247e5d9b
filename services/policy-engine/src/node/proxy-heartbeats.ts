/**
 * Sends proxy heartbeats, which the policy-engine sends while the local membership service hangs or
 * restarts. Connects the logic in @quorate/policy-engine to the bus and the cluster key.
 */
import { randomBytes } from "node:crypto";
import { busSubjects } from "@quorate/core";
import { ProxyHeartbeats } from "@quorate/policy-engine";
import {
  type Bus,
  type Clock,
  type LivenessLink,
  type Logger,
  type QuorateConfig,
  type RingSeal,
  systemTimers,
} from "@quorate/runtime";
import { encodeHeartbeat } from "@quorate/wire";

export interface ProxyOptions {
  readonly config: QuorateConfig;
  readonly bus: Pick<Bus, "publish">;
  readonly seal: Pick<RingSeal, "seal">;
  readonly clock: Clock;
  readonly log: Logger;
  readonly liveness: LivenessLink;
  readonly onDownWhileIdle: () => void;
}

export function startProxyHeartbeats(options: ProxyOptions): ProxyHeartbeats {
  const { config, bus, seal, clock, log, liveness, onDownWhileIdle } = options;
  const { beatIntervalMs, deadTimeMs, natsLink } = config.membership;
  const subject = busSubjects(config.cluster).beat;
  const session = randomBytes(8).toString("hex");
  return new ProxyHeartbeats(
    { clusterId: config.cluster, session, beatIntervalMs, deadTimeMs, natsLink },
    {
      timers: systemTimers(clock),
      log,
      send(heartbeat) {
        for (const packet of seal.seal(encodeHeartbeat(heartbeat))) bus.publish(subject, packet);
      },
      pollLiveness: () => liveness.pollMembership(),
      onDownWhileIdle,
    },
  );
}
