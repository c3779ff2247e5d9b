/** The oldest nats-server that reloads safely, and the warning about older ones. */
import { SITE_NATS_DIRECTORY } from "./distribution.ts";

/** Older servers rebuild their accounts during a reload, and can lose subscriptions meanwhile. */
export const NATS_VERSION_MIN = "2.10.12";

export const NATS_SERVER_REMEDY: string =
  `install Quorate's Debian package or RPM, or put nats-server ${NATS_VERSION_MIN} or later ` +
  `into ${SITE_NATS_DIRECTORY}. Then run \`quorate upgrade restart\``;

/** `version` is, for example, "2.9.10" or "2.11.0-RC.1". False for any other form. */
export function isOutdatedNatsServer(version: string): boolean {
  return isNatsServerOlderThan(version, NATS_VERSION_MIN);
}

export function isNatsServerOlderThan(version: string, other: string): boolean {
  const found = /^(\d+)\.(\d+)\.(\d+)/.exec(version)?.slice(1) ?? [];
  const least = other.split(".");
  const differences = found.map((part, at) => Number(part) - Number(least[at]));
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}

export function outdatedNatsServerText(version: string): string {
  return `nats-server ${version} can lose subscriptions when nodes or keys change`;
}
