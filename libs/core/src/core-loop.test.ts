import { expect, test } from "vitest";
import { CoreLoop } from "./core-loop.ts";
import type { Written } from "./ports.ts";

type Effect = { readonly kind: "persist" | "tell"; readonly what: string };

interface Bench {
  readonly loop: CoreLoop<string, Effect>;
  readonly trace: string[];
  /** Ends the oldest write. */
  readonly written: (failure?: unknown) => void;
}

/** A core that writes down each word, and tells it then. */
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
            { kind: "tell", what },
          ];
    },
    persist: (_effect, written) => void writes.push(written),
    perform: ({ what }) => {
      if (what === "bad") throw new Error("a fault");
      trace.push(`tell ${what}`);
    },
    onStepDone: () => void trace.push("done"),
    onCrash: (error) => void trace.push(`crash: ${(error as Error).message}`),
    waitingMax: 3,
    perStep: 1,
    ...more,
  });
  return { loop, trace, written: (failure = null) => writes.shift()?.(failure) };
}

test("nothing is told before it is written down, and the next input waits for both", () => {
  const { loop, trace, written } = bench();
  loop.post("a");
  loop.post("b");
  expect(trace).toEqual(["step a"]);
  written();
  expect(trace).toEqual(["step a", "tell a", "done", "step b"]);
  written();
  expect([trace.slice(4), loop.isIdle, loop.size]).toEqual([["tell b", "done"], true, 0]);
});

test("what comes before the first step begins goes into it too", () => {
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

test("a loop whose step is still to begin is not idle", () => {
  const begins: (() => void)[] = [];
  const soon = (begin: () => void): void => void begins.push(begin);
  const { loop, trace, written } = bench({ perStep: Infinity, soon });
  loop.post("a");
  loop.onceIdle(() => trace.push("idle"));
  begins.shift()?.();
  written();
  expect(trace).toEqual(["step a", "tell a", "done", "idle"]);
});

test("a step may take all that waits", () => {
  const { loop, trace, written } = bench({ perStep: Infinity });
  for (const input of ["a", "b", "c"]) loop.post(input);
  written();
  expect(trace.at(-1)).toBe("step b+c");
});

test("a write that failed, or a fault of the program, ends everything", () => {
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

test("stopped it finishes its step and takes no other", () => {
  const { loop, trace, written } = bench();
  loop.post("a");
  loop.post("b");
  loop.stop();
  loop.onceIdle(() => void trace.push("idle"));
  loop.post("c");
  written();
  expect(trace).toEqual(["step a", "tell a", "done", "idle"]);
});

test("abandoned it does not finish its step", () => {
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

test("only the newest input of a kind waits, behind the inputs that came before it", () => {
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
