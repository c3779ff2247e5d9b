/** The command line of `npm run bench -- postgresql`. */
import {
  listOf,
  readToolOptions,
  usage,
  whole,
} from "../../../../scripts/parse-dev-script-options.ts";
import { commitsOf } from "../packages.ts";
import type { PatroniTimeouts } from "./patroni.ts";
import { CASES, type Case, SYSTEMS, type System } from "./samples.ts";

const HELP = `npm run bench -- postgresql [OPTIONS]

  --cases LIST       ${CASES.join(",")}
  --systems LIST     ${SYSTEMS.join(",")}
  --against COMMIT   also measure the package of that commit; may be repeated
  --runs N           of each case (3)
  --data-mb N        the size of a table that fills the database (100)
  --ttl S            Patroni's ttl, in seconds (30)
  --loop-wait S      Patroni's loop_wait (10)
  --retry-timeout S  Patroni's retry_timeout (10)
  --timeline         print what each cluster reported during each outage
  --output FILE      write all samples to FILE as JSON, after each one

patroni-short has ttl 20, loop_wait 1 and retry_timeout 3. The case power-cut also
measures the time until the crashed primary is a standby again.
`;

/** Patroni's manual has these minimums, and its later releases enforce them. */
export const SHORTEST_TIMEOUTS: PatroniTimeouts = { ttl: 20, loop_wait: 1, retry_timeout: 3 };

export interface Options {
  readonly cases: readonly Case[];
  readonly systems: readonly System[];
  readonly commits: readonly string[];
  readonly runs: number;
  readonly dataMb: number;
  readonly patroniTimeouts: PatroniTimeouts;
  readonly showsTimeline: boolean;
  readonly output: string | null;
}

/** Exits after `--help`, and on an invalid option. */
export function readOptions(): Options {
  const values = readToolOptions({
    cases: { type: "string", default: CASES.join(",") },
    systems: { type: "string", default: SYSTEMS.join(",") },
    against: { type: "string", multiple: true },
    runs: { type: "string", default: "3" },
    "data-mb": { type: "string", default: "100" },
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
  const timeouts = {
    ttl: whole("--ttl", values.ttl, SHORTEST_TIMEOUTS.ttl),
    loop_wait: whole("--loop-wait", values["loop-wait"], SHORTEST_TIMEOUTS.loop_wait),
    retry_timeout: whole(
      "--retry-timeout",
      values["retry-timeout"],
      SHORTEST_TIMEOUTS.retry_timeout,
    ),
  };
  if (timeouts.loop_wait + 2 * timeouts.retry_timeout > timeouts.ttl)
    usage("Patroni needs a --ttl of at least --loop-wait plus twice --retry-timeout");
  return {
    cases: listOf("--cases", values.cases, CASES),
    systems: listOf("--systems", values.systems, SYSTEMS),
    commits: commitsOf(values.against),
    runs: whole("--runs", values.runs, 1),
    dataMb: whole("--data-mb", values["data-mb"], 0),
    patroniTimeouts: timeouts,
    showsTimeline: values.timeline,
    output: values.output ?? null,
  };
}
