import { spawn } from "node:child_process";
import { expect, test } from "vitest";
import { STARTER_PROGRAM } from "./spawn-helper-script.ts";

const PATH = process.env["PATH"] ?? "/usr/bin:/bin";

function frame(letter: string, text: string): Buffer {
  const data = Buffer.from(`${letter}\0\0\0\x01${text}`, "latin1");
  const length = Buffer.alloc(4);
  length.writeUInt32BE(data.length);
  return Buffer.concat([length, data]);
}

/** Starts the helper. `next` waits for a message with the given letter, formatted as `P123`. */
function startHelper(): {
  send: (letter: string, text: string) => void;
  next: (letter: string) => Promise<string>;
} {
  const helper = spawn("perl", ["-e", STARTER_PROGRAM], { stdio: ["pipe", "pipe", "inherit"] });
  const frames = (async function* () {
    let received = Buffer.alloc(0);
    for await (const part of helper.stdout as AsyncIterable<Buffer>) {
      received = Buffer.concat([received, part]);
      while (received.length >= 4 && received.length >= 4 + received.readUInt32BE(0)) {
        const end = 4 + received.readUInt32BE(0);
        yield `${received.toString("latin1", 4, 5)}${received.toString("latin1", 9, end)}`;
        received = received.subarray(end);
      }
    }
  })();
  return {
    send: (letter, text) => void helper.stdin.write(frame(letter, text)),
    async next(letter) {
      for (;;) {
        const { value, done } = await frames.next();
        if (done === true) throw new Error("the helper has ended");
        if (value.startsWith(letter)) return value;
      }
    },
  };
}

// Reloading the systemd unit signals all of its processes.
test("a process that gets SIGHUP before exec still runs", async () => {
  const { send, next } = startHelper();
  send("S", ["/", "3", "sh", "-c", "exit 3", `PATH=${PATH}`].join("\0"));
  const pid = Number((await next("P")).slice(1));
  process.kill(pid, "SIGHUP");
  send("G", "");
  expect(await next("X")).toBe(`X${3 << 8}`);
});

test("a process gets exactly the variables that were given for it", async () => {
  const { send, next } = startHelper();
  const run = async (...variables: readonly string[]): Promise<readonly string[]> => {
    send("S", ["/", "1", "/usr/bin/env", ...variables].join("\0"));
    await next("P");
    send("G", "");
    const said = await next("O");
    await next("X");
    return said.slice(1).trimEnd().split("\n").toSorted();
  };
  expect(await run("A=1", "B=x=y\nz")).toEqual(["A=1", "B=x=y", "z"]);
  expect(await run("C=", "A=2")).toEqual(["A=2", "C="]);
});
