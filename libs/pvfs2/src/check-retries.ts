/** Checks that clients keep retrying for longer than a failover, and reconnect soon after it. */
import {
  type ClientRetries,
  betterRetries,
  isLongDelay,
  isLongWait,
  isShortWait,
  retryDurationMs,
  readRetries,
} from "./client-retries.ts";
import { durationText } from "./duration-text.ts";
import type { Finding } from "./finding.ts";
import { type Pvfs2Config, lastSetting } from "./pvfs2-config.ts";

/** The longest time that a failover may take, according to the cluster configuration. */
export interface FailoverTime {
  readonly resource: string;
  readonly maxMs: number;
}

export function checkRetries(config: Pvfs2Config, budget: FailoverTime | null): readonly Finding[] {
  const now = readRetries(config);
  const better = betterRetries(
    now,
    budget?.maxMs ?? Math.min(retryDurationMs(now), UNKNOWN_MS_MAX),
  );
  const at = placeOf(config);
  const findings: Finding[] = [];
  if (budget !== null && retryDurationMs(now) <= budget.maxMs) {
    const needed = durationText(budget.maxMs);
    findings.push({
      severity: "warning",
      ...at("ClientRetryLimit"),
      message:
        `clients may give up after ${durationText(retryDurationMs(now))} (${countText(now)}), and a failover ` +
        `of ${budget.resource} may take ${needed}: applications would get errors`,
      instead: changes(now, better),
    });
  }
  if (isLongDelay(now)) {
    findings.push({
      severity: "advice",
      ...at("ClientRetryDelayMilliSecs"),
      message:
        `clients retry a lost server only every ${durationText(now.delayMs)}, ` +
        "however quick the failover is",
      // Raise the retry limit too, because a shorter retry delay alone would make clients give up
      // sooner
      instead: changes({ ...better, limit: now.limit, delayMs: now.delayMs }, better),
    });
  }
  const waits = [
    { name: "ClientJobBMITimeoutSecs", what: "an answer", ms: now.answerMs, to: better.answerMs },
    { name: "ClientJobFlowTimeoutSecs", what: "data", ms: now.transferMs, to: better.transferMs },
  ];
  for (const { name, what, ms, to } of waits.filter((wait) => isLongWait(wait.ms))) {
    const howLong = ms === Number.POSITIVE_INFINITY ? "forever" : `for ${durationText(ms)}`;
    findings.push({
      severity: "advice",
      ...at(name),
      message: `a client that is waiting for ${what} when its server is lost keeps waiting ${howLong}`,
      instead: [`${name} ${to / 1000}`],
    });
  }
  for (const { name, what, ms, to } of waits.filter((wait) => isShortWait(wait.ms))) {
    findings.push({
      severity: "warning",
      ...at(name),
      message:
        `clients wait only ${durationText(ms)} for ${what}: a slow server gets their requests ` +
        "twice, and applications get errors",
      instead: [`${name} ${to / 1000}`],
    });
  }
  return findings;
}

/**
 * If the failover time is unknown, the suggested settings keep the clients' current total retry
 * time, capped at this value.
 */
const UNKNOWN_MS_MAX = 600_000;

function changes(now: ClientRetries, better: ClientRetries): readonly string[] {
  const lines: readonly (readonly [string, number, number])[] = [
    ["ClientRetryLimit", now.limit, better.limit],
    ["ClientRetryDelayMilliSecs", now.delayMs, better.delayMs],
    ["ClientJobBMITimeoutSecs", now.answerMs / 1000, better.answerMs / 1000],
    ["ClientJobFlowTimeoutSecs", now.transferMs / 1000, better.transferMs / 1000],
  ];
  return lines
    .filter(([, old, value]) => old !== value)
    .map(([name, , value]) => `${name} ${value}`);
}

function countText({ limit, delayMs }: ClientRetries): string {
  return `${limit} ${limit === 1 ? "retry" : "retries"}, ${durationText(delayMs)} apart`;
}

/**
 * Returns a function that gives an option's file and line. For an option that is not set, the
 * function gives the file and line of `<Defaults>`.
 */
function placeOf(config: Pvfs2Config): (name: string) => Pick<Finding, "file" | "line"> {
  return (name) => {
    const written = lastSetting(config.clientSettings, name) ?? config.defaultsAt;
    const file = written?.file ?? config.fileSystems[0]?.file ?? config.servers[0]?.file ?? "";
    return { file, line: written?.line ?? null };
  };
}
