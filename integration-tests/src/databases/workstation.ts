/** The machine of a user, who has the clients of all servers: it is in the network of the test. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { join } from "node:path";
import { images, serverLayers } from "../systemd/machines/images.ts";
import { mountReadOnlyRoot, unmountRoot } from "../systemd/machines/overlay.ts";

/** A client gives up on a server that does not answer, and goes on with the next row. */
const ATTEMPT_S = 3;
const PAUSE_S = 0.05;

export interface WrittenRow {
  readonly row: string;
  /** Wall clock when the client had its acknowledgement. */
  readonly atMs: number;
}

export interface Writer {
  /** Rows that were acknowledged. */
  written(): readonly WrittenRow[];
  stop(): Promise<void>;
}

export interface Workstation {
  /** Types a script into a shell. Gives what it prints. */
  must(script: string): string;
  /**
   * Runs a script for row 1, 2, ... until it is stopped. It must succeed when `$row` is
   * acknowledged.
   */
  startWriter(script: string): Writer;
  remove(): Promise<void>;
}

/** `dir`: work folder of the machines. */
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
