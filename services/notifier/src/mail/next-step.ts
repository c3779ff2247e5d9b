/** The advice in the mail about an error or critical event. */
import type { ClusterEvent } from "@quorate/core";
import { adviceFor } from "@quorate/notifier";

/** Returns the advice, with commands in backticks, or null for info and warning events. */
export function nextStep(event: ClusterEvent): string | null {
  if (event.severity !== "error" && event.severity !== "critical") return null;
  return `Next step: ${event.data["remedy"] ?? adviceFor(event)}`;
}
