/** Starts a child through the Perl program of exec-wrapper-script.ts. */
import { spawn } from "node:child_process";
import { closeSync, constants, openSync } from "node:fs";
import type { Socket } from "node:net";
import { getSystemErrorName } from "node:util";
import {
  type ChildCommand,
  type ChildStreams,
  type ForkedChild,
  execError,
  spawnFailure,
  streamsOfPipes,
} from "./child.ts";
import { WRAPPER_PROGRAM } from "./exec-wrapper-script.ts";
import { commandFields, findPerl, perlArguments } from "./perl-child-setup.ts";
import { hasOwnProc, resetPriority } from "./reset-priority.ts";
import type { Exit } from "./supervise-process.ts";

export interface WrappedChild extends ForkedChild {
  /** Resolves with null if the wrapper ended before it got the command, which then never ran. */
  readonly streams: Promise<ChildStreams | null>;
}

/** Returns null if the wrapper cannot be used, in which case nothing was started. */
export function startWrapped(child: ChildCommand): WrappedChild | null {
  const { command, args, env, cwd = "" } = child;
  const fields = commandFields(cwd, [command, ...args], env);
  const perl = findPerl();
  if (perl === null || !hasOwnProc() || fields.some((field) => field.includes("\0"))) return null;
  const wrapper = spawnWrapper(perl);
  if (wrapper === null) return null;
  const { pid, control } = wrapper;
  if (child.resetsPriority === true) resetPriority(pid);
  const streams = Promise.withResolvers<ChildStreams | null>();
  let received = "";

  function sendCommand(descriptors: readonly string[]): void {
    const pipes = openPipes(pid, descriptors);
    if (pipes === null) return void control.destroy();
    streams.resolve(streamsOfPipes(pipes));
    const request = Buffer.from(fields.join("\0"));
    const length = Buffer.alloc(4);
    length.writeUInt32BE(request.length);
    control.write(Buffer.concat([length, request]));
  }

  control.setEncoding("latin1").on("data", (part: string) => {
    received += part;
    if (!received.endsWith("\n")) return;
    sendCommand(received.trim().split(" "));
    received = "";
  });
  control.on("error", () => {}); // `close` follows
  const closed = new Promise((resolve) => control.once("close", resolve));
  const exited = Promise.all([wrapper.exited, closed]).then(([exit]) => {
    streams.resolve(null);
    if (received === "") return exit;
    return spawnFailure(execError(command, getSystemErrorName(-Number(received))));
  });
  return { pid, exited, streams: streams.promise, unref: wrapper.unref };
}

function spawnWrapper(perl: string): (ForkedChild & { readonly control: Socket }) | null {
  try {
    const wrapper = spawn(perl, perlArguments(WRAPPER_PROGRAM), {
      env: {},
      detached: true,
      stdio: ["ignore", "ignore", "ignore", "pipe"],
    });
    wrapper.on("error", () => {}); // it has no pid then
    if (wrapper.pid === undefined) return null;
    const exited = new Promise<Exit>((resolve) =>
      wrapper.once("exit", (code, signal) => resolve({ code, signal })),
    );
    const control = wrapper.stdio[3] as Socket;
    return { pid: wrapper.pid, exited, control, unref: () => wrapper.unref() };
  } catch {
    return null; // the caller's next attempt reports a lasting error
  }
}

/** Opens the wrapper's pipes for stdin, stdout and stderr. Returns null if any of them fails. */
function openPipes(pid: number, descriptors: readonly string[]): number[] | null {
  const opened: number[] = [];
  try {
    for (const [position, descriptor] of descriptors.entries()) {
      const direction = position === 0 ? constants.O_WRONLY : constants.O_RDONLY;
      opened.push(openSync(`/proc/${pid}/fd/${descriptor}`, direction | constants.O_NONBLOCK));
    }
    return opened;
  } catch {
    for (const fd of opened) closeSync(fd);
    return null;
  }
}
