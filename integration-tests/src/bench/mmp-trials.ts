/**
 * Starts a file system on one node and then on another, for each case of mmp-cases.ts. A node is a
 * mount namespace with a loop device of its own, and so with its own cache, as on a SAN. mmp.ts
 * starts this program in its own namespaces: `node mmp-trials.ts --runs N`. Prints JSON lines.
 */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { readToolOptions, whole } from "../../../scripts/parse-dev-script-options.ts";
import { type Case, FORMATS, RUN_FSCK, SITUATIONS, type Trial } from "./mmp-cases.ts";

interface Node {
  readonly directory: string;
  run(...words: string[]): Promise<string>;
  /** Rejects if the action fails. */
  agent(action: "start" | "stop"): Promise<string>;
  remove(): Promise<void>;
}

const AGENT = join(import.meta.dirname, "../../../deploy/ocf/quorate/Filesystem");
/** Far above the default, so that a start that would time out is measured too. */
const TIMEOUT_MS = 300_000;
/** Longer than any update interval, because Linux derives the wait from the last update. */
const MOUNTED_MS = 6_000;
/** The cases mostly sleep, so they overlap. Their starts are this far apart. */
const STAGGER_MS = 1_000;
const CONTENT = "acknowledged";

const values = readToolOptions({ runs: { type: "string", default: "3" } });
const cases = Object.keys(FORMATS).flatMap((format) =>
  RUN_FSCK.flatMap((runFsck) => SITUATIONS.map((situation) => ({ format, runFsck, situation }))),
);
for (let left = whole("--runs", values.runs, 1); left > 0; left -= 1) {
  await Promise.all(
    cases.map(async (one, at) => {
      await sleep(at * STAGGER_MS);
      process.stdout.write(`${JSON.stringify(await measure(one))}\n`);
    }),
  );
}

async function measure(one: Case): Promise<Trial> {
  const dir = mkdtempSync(join(process.env["QUORATE_TEST_DIR"]!, "disk-"));
  const [image, remains] = [join(dir, "image"), join(dir, "remains")];
  await run("mkfs.ext4", "-q", "-b", "4096", ...FORMATS[one.format]!, image, "64M");
  const first = await startNode(join(dir, "first"), image, one);
  await first.agent("start");
  const write = `printf ${CONTENT} | dd of="$0/file" conv=fsync status=none`;
  await first.run("sh", "-c", write, first.directory);
  await sleep(MOUNTED_MS);
  if (one.situation === "has unmounted") await first.agent("stop");
  // A power cut leaves the disk as it is now, with its journal and its last sequence number
  if (one.situation === "has died") await run("cp", "--sparse=always", image, remains);
  const disk = one.situation === "has died" ? remains : image;
  const second = await startNode(join(dir, "second"), disk, one);

  const beganMs = performance.now();
  const failure = await second.agent("start").then(() => null, String);
  const startMs = Math.round(performance.now() - beganMs);

  if (one.situation !== "still runs") {
    if (failure !== null) throw new Error(`${JSON.stringify(one)}: ${failure}`);
    const found = await second.run("cat", join(second.directory, "file"));
    if (found !== CONTENT) throw new Error(`${JSON.stringify(one)}: the file has "${found}"`);
  } else if (failure !== null) {
    // The refusal must leave the first node able to write
    await first.run("sh", "-c", write, first.directory);
  }
  await Promise.all([first.remove(), second.remove()]);
  return { ...one, startMs, isMounted: failure === null };
}

async function startNode(dir: string, image: string, { runFsck }: Case): Promise<Node> {
  const [directory, state] = [join(dir, "mount"), join(dir, "state")];
  mkdirSync(state, { recursive: true });
  const device = await run("losetup", "--find", "--show", image);
  const holder = spawn("unshare", ["--mount", "sh", "-c", "echo; exec sleep infinity"]);
  await once(holder.stdout, "data");
  const inside = (...words: string[]): Promise<string> =>
    run("nsenter", `--target=${holder.pid}`, "--mount", "--", ...words);
  const environment = [
    `HA_RSCTMP=${state}`,
    "OCF_RESOURCE_INSTANCE=disk",
    `OCF_RESKEY_device=${device}`,
    `OCF_RESKEY_directory=${directory}`,
    "OCF_RESKEY_fstype=ext4",
    `OCF_RESKEY_run_fsck=${runFsck}`,
    `OCF_RESKEY_CRM_meta_timeout=${TIMEOUT_MS}`,
  ];
  return {
    directory,
    run: inside,
    agent: (action) => inside("env", ...environment, AGENT, action),
    async remove() {
      holder.kill("SIGKILL"); // its mounts end with its namespace
      await once(holder, "exit");
      await run("losetup", "--detach", device);
    },
  };
}

async function run(command: string, ...words: string[]): Promise<string> {
  return (await promisify(execFile)(command, words)).stdout.trim();
}
