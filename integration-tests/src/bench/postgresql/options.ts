/** The command line of `npm run bench -- postgresql`. */
import {
  listOf,
  readToolOptions,
  usage,
  whole,
} from "../../../../scripts/parse-dev-script-options.ts";
import type { PatroniTimeouts } from "./patroni.ts";
import { CASES, type Case, SYSTEMS, type System } from "./samples.ts";

const HELP = `npm run bench -- postgresql [OPTIONS]

  --cases LIST       ${CASES.join(",")}
  --systems LIST     ${SYSTEMS.join(",")}
  --runs N           of each case (3)
  --ttl S            Patroni's ttl, in seconds (30)
  --loop-wait S      Patroni's loop_wait (10)
  --retry-timeout S  Patroni's retry_timeout (10)
  --timeline         print what each cluster reported during each outage
  --output FILE      write all samples to FILE as JSON, after each one
`;

export interface Options {
  readonly cases: readonly Case[];
  readonly systems: readonly System[];
  readonly runs: number;
  readonly patroniTimeouts: PatroniTimeouts;
  readonly showsTimeline: boolean;
  readonly output: string | null;
}

/** Exits after `--help`, and on an invalid option. */
export function readOptions(): Options {
  const values = readToolOptions({
    cases: { type: "string", default: CASES.join(",") },
    systems: { type: "string", default: SYSTEMS.join(",") },
    runs: { type: "string", default: "3" },
    ttl: { type: "string", default: "30" },
    "loop-wait": { type: "string", default: "10" },
    "retry-timeout": { type: "string", default: "10" },
    timeline: { type: "boolean", default: false },
    output: { type: "string" },
    help: { type: "boolean", default: false },
  });
  if (values.help) {
    process.stdout.write(HELP);
    process.exit(0);
  }
  // The limits are those of Patroni's manual
  const timeouts = {
    ttl: whole("--ttl", values.ttl, 20),
    loop_wait: whole("--loop-wait", values["loop-wait"], 1),
    retry_timeout: whole("--retry-timeout", values["retry-timeout"], 3),
  };
  if (timeouts.loop_wait + 2 * timeouts.retry_timeout > timeouts.ttl)
    usage("Patroni needs a --ttl of at least --loop-wait plus twice --retry-timeout");
  return {
    cases: listOf("--cases", values.cases, CASES),
    systems: listOf("--systems", values.systems, SYSTEMS),
    runs: whole("--runs", values.runs, 1),
    patroniTimeouts: timeouts,
    showsTimeline: values.timeline,
    output: values.output ?? null,
  };
}
