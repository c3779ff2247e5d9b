/** A client machine on the test network, with the client tools of all servers. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { join } from "node:path";
import { images, serverLayers } from "../systemd/machines/images.ts";
import { mountReadOnlyRoot, unmountRoot } from "../systemd/machines/overlay.ts";

/** After this many seconds, the client gives up on a row and continues with the next. */
const ATTEMPT_S = 3;
const PAUSE_S = 0.05;

export interface WrittenRow {
  readonly row: string;
  /** The wall-clock time at which the write was acknowledged. */
  readonly atMs: number;
}

export interface Writer {
  /** Rows that were acknowledged. */
  written(): readonly WrittenRow[];
  stop(): Promise<void>;
}

export interface Workstation {
  /** Runs a shell script and returns its output. Throws if it fails. */
  must(script: string): string;
  /**
   * Runs a script for `$row` = 1, 2, ... until stopped. Exit code 0 means an acknowledged write.
   */
  startWriter(script: string): Writer;
  remove(): Promise<void>;
}

/** `dir` is the working directory of the test machines. */
export function makeWorkstation(dir: string): Workstation {
  const root = join(dir, "workstation");
  mountReadOnlyRoot(serverLayers(images()!), root);
  const shell = [root, "bash", "-c"];
  const writers: Writer[] = [];
  return {
    must: (script) =>
      execFileSync("chroot", [...shell, script], { encoding: "utf8", stdio: "pipe" }),
    startWriter(script) {
      const attempt = `timeout ${ATTEMPT_S} bash -c "$SCRIPT" >/dev/null 2>&1`;
      const loop = `export row=0; while :; do row=$((row+1))
        if ${attempt}; then echo "$row $EPOCHREALTIME"; else sleep ${PAUSE_S}; fi; done`;
      const env = { PATH: process.env["PATH"], SCRIPT: script };
      const stdio = ["ignore", "pipe", "ignore"] as const;
      const writer = follow(
        spawn("chroot", [...shell, loop], { env, stdio: [...stdio], detached: true }),
      );
      writers.push(writer);
      return writer;
    },
    async remove() {
      for (const writer of writers) await writer.stop();
      unmountRoot(root);
    },
  };
}

function follow(loop: ChildProcess): Writer {
  let text = "";
  loop.stdout?.setEncoding("utf8").on("data", (part: string) => (text += part));
  const ended = new Promise<void>((resolve) => void loop.once("exit", () => resolve()));
  return {
    written: () =>
      text
        .split("\n")
        .slice(0, -1)
        .map((line) => {
          const [row = "", seconds] = line.split(" ");
          return { row, atMs: Number(seconds) * 1_000 };
        }),
    stop() {
      if (loop.exitCode === null && loop.signalCode === null) process.kill(-loop.pid!, "SIGKILL");
      return ended;
    },
  };
}
