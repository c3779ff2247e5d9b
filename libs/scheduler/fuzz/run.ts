/**
 * Scheduler fuzzer: `npm run fuzz -- --dir FOLDER [--count N] [--start SEED] [--keep FOLDER]`.
 *
 * For each seed, the fuzzer mutates a CIB from the directory and runs the scheduler on the result.
 * A case passes if it produces a decision or an error message. A case fails on an exception, more
 * than 5 s of CPU time, or more than 500 MB of heap.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { Prng } from "@quorate/core";
import {
  filesIn,
  readToolOptions,
  usage,
  whole,
} from "../../../scripts/parse-dev-script-options.ts";
import type { FuzzAnswer } from "./schedule-mutated.ts";
import type { FuzzReply } from "./fuzz-worker.ts";
import { mutate } from "./mutate.ts";

type CaseResult =
  | FuzzAnswer
  | { readonly kind: "slow" }
  | { readonly kind: "died"; readonly message: string };

const CPU_LIMIT_MS = 5_000;
/** Wall-clock timeout for one case. It is generous because the machine may be busy. */
const TIMEOUT_MS = 120_000;
const MEMORY_MB = 500;
const NOW_MS = 1_700_000_000_000;
const PROGRESS_EVERY = 1_000;

const values = readToolOptions({
  dir: { type: "string" },
  count: { type: "string", default: "10000" },
  start: { type: "string", default: "1" },
  keep: { type: "string" },
});
if (values.dir === undefined)
  usage("--dir FOLDER is required: a directory of CIBs to mutate, such as the conformance kit");
const { dir, keep } = values;
const documents = filesIn("--dir", dir, ".xml", ".cib");
const texts = new Map<string, string>();
const tally = { decided: 0, refused: 0, bad: 0 };
const slowest = { seed: 0, cpuMs: 0 };
/** Callback that receives the worker's next result. */
let answered: (result: CaseResult, cpuMs: number) => void = () => {};
let worker = startWorker();
const start = whole("--start", values.start, 0);
const end = start + whole("--count", values.count, 1);
for (let seed = start; seed < end; seed++) {
  const { name, text } = makeCase(seed);
  const answer = await ask(seed, text);
  if (answer.kind === "decided" || (answer.kind === "refused" && answer.message !== ""))
    tally[answer.kind] += 1;
  else report(seed, { name, text }, answer);
  if ((seed - start + 1) % PROGRESS_EVERY === 0)
    process.stdout.write(
      `${seed - start + 1}: ${tally.decided} decided, ${tally.refused} rejected, ${tally.bad} failed\n`,
    );
}
process.stdout.write(
  `${values.count} mutated CIBs: ${tally.decided} decided, ${tally.refused} rejected, ` +
    `${tally.bad} failed\n`,
);
process.stdout.write(
  `slowest case: seed ${slowest.seed}, ${(slowest.cpuMs / 1000).toFixed(1)} s; ` +
    `peak memory: ${Math.round(process.resourceUsage().maxRSS / 1024)} MB\n`,
);
await worker.terminate();
process.exit(tally.bad === 0 ? 0 : 1);

function makeCase(seed: number): { name: string; text: string } {
  const prng = new Prng(seed);
  const name = documents[prng.below(documents.length)]!;
  const text = texts.get(name) ?? readFileSync(join(dir, name), "utf8");
  texts.set(name, text);
  return { name, text: mutate(text, prng) };
}

function startWorker(): Worker {
  const made = new Worker(new URL("./fuzz-worker.ts", import.meta.url), {
    resourceLimits: { maxOldGenerationSizeMb: MEMORY_MB },
  });
  made.on("message", ({ answer, cpuMs }: FuzzReply) =>
    answered(cpuMs > CPU_LIMIT_MS ? { kind: "slow" } : answer, cpuMs),
  );
  made.on("error", (error: Error) => answered({ kind: "died", message: error.message }, 0));
  return made;
}

/** Runs one case in the worker thread, and replaces the worker if it hangs or dies. */
async function ask(seed: number, text: string): Promise<CaseResult> {
  const limit = setTimeout(() => answered({ kind: "slow" }, TIMEOUT_MS), TIMEOUT_MS);
  const result = await new Promise<CaseResult>((resolve) => {
    answered = (answer, cpuMs) => {
      if (cpuMs > slowest.cpuMs) Object.assign(slowest, { seed, cpuMs });
      resolve(answer);
    };
    worker.postMessage({ text, nowMs: NOW_MS });
  });
  clearTimeout(limit);
  answered = () => {};
  if (result.kind === "slow" || result.kind === "died") {
    await worker.terminate();
    worker = startWorker();
  }
  return result;
}

function report(
  seed: number,
  { name, text }: { name: string; text: string },
  result: CaseResult,
): void {
  tally.bad += 1;
  process.stdout.write(
    `seed ${seed} (${name}): ${result.kind} ${"stack" in result ? result.stack.split("\n").slice(0, 4).join("\n    ") : "message" in result ? result.message : ""}\n`,
  );
  if (keep === undefined) return;
  mkdirSync(keep, { recursive: true });
  writeFileSync(join(keep, `${seed}.xml`), text);
}
