/** Suggests a filter for a chat, where people read each message. */
import type { SharedSink } from "@quorate/core";
import { isChatForm } from "@quorate/setup";

export const CHAT_FILTER = 'match: [ "node.lost", "group.*", "*.failed", "cluster.problem*" ]';

const OTHER_FILTERS = ["severity", "nodes", "resources", "limit"];

/** Returns the lines to print, or none unless the recipient is a chat without any filter. */
export function chatFilterAdvice({ settings }: SharedSink): readonly string[] {
  const { name, form, match } = settings;
  const matchesAll = !Array.isArray(match) || match.includes("*");
  const isFiltered = !matchesAll || OTHER_FILTERS.some((key) => settings[key] !== undefined);
  if (isFiltered || !isChatForm(form)) return [];
  return [
    `${name} gets every event: dozens of messages for one failover or drill.`,
    "For failures and failovers only, add this line and repeat with --replace:",
    `  ${CHAT_FILTER}`,
  ];
}
