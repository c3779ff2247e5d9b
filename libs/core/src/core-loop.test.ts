import { expect, test } from "vitest";
import { CoreLoop } from "./core-loop.ts";
import type { Written } from "./io-interfaces.ts";

type Effect = { readonly kind: "persist" | "send"; readonly what: string };

interface Bench {
  readonly loop: CoreLoop<string, Effect>;
  readonly trace: string[];
  /** Completes the oldest pending write. */
  readonly written: (failure?: unknown) => void;
}

/** Runs a fake core that persists each input and then reports it. */
function bench(
  more: {
    readonly perStep?: number;
    readonly waitingMax?: number;
    readonly soon?: (begin: () => void) => void;
  } = {},
): Bench {
  const trace: string[] = [];
  const writes: Written[] = [];
  const loop = new CoreLoop<string, Effect>({
    step: (inputs) => {
      trace.push(`step ${inputs.join("+")}`);
      const what = inputs.join("+");
      return what === "nothing"
        ? []
        : [
            { kind: "persist", what },
            { kind: "send", what },
          ];
    },
    persist: (_effect, written) => void writes.push(written),
    perform: ({ what }) => {
      if (what === "bad") throw new Error("a fault");
      trace.push(`send${what}`);
    },
    onStepDone: () => void trace.push("done"),
    onCrash: (error) => void trace.push(`crash: ${(error as Error).message}`),
    waitingMax: 3,
    perStep: 1,
    ...more,
  });
  return { loop, trace, written: (failure = null) => writes.shift()?.(failure) };
}

test("effects wait for the write, and the next input waits for both", () => {
  const { loop, trace, written } = bench();
  loop.post("a");
  loop.post("b");
  expect(trace).toEqual(["step a"]);
  written();
  expect(trace).toEqual(["step a", "senda", "done", "step b"]);
  written();
  expect([trace.slice(4), loop.isIdle, loop.size]).toEqual([["sendb", "done"], true, 0]);
});

test("inputs that arrive before the first step begins are included in it", () => {
  const begins: (() => void)[] = [];
  const soon = (begin: () => void): void => void begins.push(begin);
  const { loop, trace, written } = bench({ perStep: Infinity, soon });
  loop.post("a");
  loop.post("b");
  expect(trace).toEqual([]);
  begins.shift()?.();
  expect(trace).toEqual(["step a+b"]);
  loop.post("c");
  written();
  expect([trace.at(-1), begins]).toEqual(["step c", []]);
});

test("a loop with a scheduled step is not idle", () => {
  const begins: (() => void)[] = [];
  const soon = (begin: () => void): void => void begins.push(begin);
  const { loop, trace, written } = bench({ perStep: Infinity, soon });
  loop.post("a");
  loop.onceIdle(() => trace.push("idle"));
  begins.shift()?.();
  written();
  expect(trace).toEqual(["step a", "senda", "done", "idle"]);
});

test("one step can consume all queued inputs", () => {
  const { loop, trace, written } = bench({ perStep: Infinity });
  for (const input of ["a", "b", "c"]) loop.post(input);
  written();
  expect(trace.at(-1)).toBe("step b+c");
});

test("a failed write or an exception stops the loop", () => {
  const first = bench();
  first.loop.post("a");
  first.loop.post("b");
  first.written(new Error("disk"));
  first.loop.post("c");
  expect(first.trace).toEqual(["step a", "crash: disk"]);
  const second = bench();
  second.loop.post("bad");
  second.written();
  expect(second.trace).toEqual(["step bad", "crash: a fault"]);
});

test("after stop() it finishes the current step and starts no other", () => {
  const { loop, trace, written } = bench();
  loop.post("a");
  loop.post("b");
  loop.stop();
  loop.onceIdle(() => void trace.push("idle"));
  loop.post("c");
  written();
  expect(trace).toEqual(["step a", "senda", "done", "idle"]);
});

test("after abandon() it does not finish the current step", () => {
  const { loop, trace, written } = bench();
  loop.post("a");
  loop.abandon();
  written();
  expect(trace).toEqual(["step a"]);
});

test("a full queue sheds offered inputs and still takes posted ones", () => {
  const { loop, trace, written } = bench({ perStep: Infinity });
  const taken = ["a", "b", "c", "d", "e"].map((input) => loop.offer(input));
  loop.post("f");
  written();
  expect(taken).toEqual([true, true, true, true, false]);
  expect(trace.at(-1)).toBe("step b+c+d+f");
});

test("only the newest input of a kind stays queued, behind earlier inputs", () => {
  const { loop, trace, written } = bench({ perStep: Infinity });
  loop.postLatest("tick", "t1");
  loop.postLatest("tick", "t2");
  loop.post("a");
  loop.postLatest("tick", "t3");
  written();
  expect(trace.filter((line) => line.startsWith("step"))).toEqual(["step t1", "step a+t3"]);
});

test("a step without effects ends at once", () => {
  const { loop, trace } = bench();
  loop.post("nothing");
  loop.post("nothing");
  expect(trace).toEqual(["step nothing", "done", "step nothing", "done"]);
});
