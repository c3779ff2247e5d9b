/** Warns of a ping clone that depends on another resource, and whose attribute a rule reads. */
import type { Issue } from "@quorate/core";
import { configurationOf } from "../cib.ts";
import type { Cib } from "../types.ts";
import { liveIssue } from "./issue-for-element.ts";
import { pingCycles, pingResources } from "./ping-cycles.ts";

/** Returns one warning for each such constraint. */
export function pingWarnings({ root }: Cib): readonly Issue[] {
  const configuration = configurationOf(root);
  return pingResources(configuration).flatMap(({ id, needs }) =>
    [...new Set(needs.map(({ constraint }) => constraint))].map((constraint) => {
      const name = constraint.attributes["id"];
      const cycle = pingCycles(configuration).find((one) => one.constraint === name);
      const effect =
        cycle === undefined
          ? "A rule uses its attribute, so resources restart or move whenever it has to stop"
          : `The rule of ${cycle.location} would then act on itself, so it is suspended`;
      const message =
        `constraint ${name} makes the ping clone ${id} depend on another resource. ${effect}. ` +
        "Let the ping clone run independently";
      return liveIssue("warning", constraint, message);
    }),
  );
}
