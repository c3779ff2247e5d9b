import { describe, expect, test } from "vitest";
import { DISK_META, NO_DISK } from "./disk-grants.ts";
import type { ExecutorEffect, ExecutorInput, StoredRecord } from "./effect.ts";
import { createExecutorCore } from "./executor-core.ts";
import type { ExecutorCore } from "./executor-core.ts";
import { remainingDelayMs } from "./start-delay.ts";
import type { ExecutorRequest, Operation } from "./types.ts";

/**
 * Drives an executor core with a script of space-separated words, and returns the effects as text.
 *
 * Inputs (T.V is term.view; commands use the session and authority of the last claim):
 * - claim(T.V), close(T.V), ack(N), quorum+, quorum-, at(MS), tick, reboot, crash, doubt
 * - SEQ:task:resource[:interval[:timeout[:start-delay]]]
 * - SEQ:cancel:resource:interval, SEQ:forget:resource, local:task:resource
 * - restart-N:task:resource (a step of restart number N), repeat, isolated (the first boot)
 * - ID=RC (the agent exits), ID=RC/DISK (with a report),
 *   ID=timeout, ID=lingers, ID=gone, ID=withheld
 *
 * Effects: `spawn`, `kill` and `reap` with the call id, `ok(SEQ)`, `no(reason)`, `report(N:
 * results)`, and `*` for a persist.
 */
class Node {
  readonly disk = new Map<string, string>();
  #core!: ExecutorCore;
  #incarnation = 0;
  #boot = 1;
  #nowMs = 0;
  #session = "";
  #authority = { term: 0, view: 0 };
  active = false;
  replies: Extract<ExecutorEffect, { kind: "reply" }>["reply"][] = [];

  constructor() {
    this.#restart();
  }

  play(script: string): string {
    return script
      .split(" ")
      .filter(Boolean)
      .map((word) => this.#word(word))
      .filter(Boolean)
      .join(" | ");
  }

  #restart(): string {
    this.#incarnation += 1;
    const stored: StoredRecord[] = [...this.disk].map(([key, value]) => ({ key, value }));
    this.#core = createExecutorCore({
      node: "n1",
      bootId: `boot${this.#boot}`,
      session: `life${this.#incarnation}`,
      config: { parallelMax: 4, membershipLossMs: 5_000 },
      stored,
    });
    return this.#step({ kind: "restored" });
  }

  #word(word: string): string {
    if (word === "crash") return this.#restart();
    if (word === "reboot") {
      this.#boot += 1;
      return this.#restart();
    }
    if (word === "repeat") return this.#request({ kind: "repeatResults" });
    if (word === "isolated") return this.#request({ kind: "stopIsolated", bootId: "boot1" });
    if (word === "doubt") return this.#step({ kind: "diskInDoubt" });
    if (word === "tick") return this.#step({ kind: "tick" });
    if (word.startsWith("quorum")) return this.#quorum(word.endsWith("+"));
    const [, name, argument] = /^(\w+)\((.*)\)$/.exec(word) ?? [];
    if (name === "at") {
      this.#nowMs = Number(argument);
      return this.#step({ kind: "tick" });
    }
    if (name === "ack")
      return this.#request({
        kind: "acknowledge",
        authority: this.#authority,
        session: this.#session,
        reportSequence: Number(argument),
      });
    if (name !== undefined) {
      const [term, view] = argument!.split(".").map(Number);
      const authority = { term: term!, view: view! };
      if (name === "close")
        return this.#request({ kind: "close", authority, session: this.#session });
      const answer = this.#request({ kind: "claim", authority, dc: "dc" });
      const last = this.replies.at(-1);
      if (last?.kind === "claimed") [this.#session, this.#authority] = [last.session, authority];
      return answer;
    }
    const [id, end] = word.split("=");
    if (end !== undefined) return this.#step(this.#end(Number(id), end));
    return this.#command(word.split(":"));
  }

  /** Applies a quorum change in the same way as `ExecutorLoop.quorum`. */
  #quorum(isConnected: boolean): string {
    this.#core.noteQuorum(isConnected, this.#nowMs);
    return this.#step({ kind: "tick" });
  }

  #end(callId: number, end: string): ExecutorInput {
    if (end === "withheld") return { kind: "withheld", callId };
    if (end === "gone") return { kind: "gone", callId };
    if (end === "timeout" || end === "lingers")
      return {
        kind: "ended",
        callId,
        outcome: { status: "timeout", rc: 1, exitReason: "" },
        lingering: end === "lingers",
      };
    const [rc, disk] = end.split("/");
    return {
      kind: "ended",
      callId,
      outcome: { status: "done", rc: Number(rc), exitReason: "", ...(disk && { disk }) },
      lingering: false,
    };
  }

  #command([number, task, resource, interval, timeout, delay]: string[]): string {
    const head = { authority: this.#authority, session: this.#session, sequence: Number(number) };
    const intervalMs = Number(interval ?? 0);
    const operation: Operation = {
      transitionKey: `${this.#authority.term}:${number}:${task}`,
      resource: resource!,
      agent: { class: "ocf", provider: "heartbeat", type: "Dummy" },
      task: task!,
      intervalMs,
      timeoutMs: Number(timeout ?? 20_000),
      targetRc: 0,
      parameters: {},
      meta: {
        ...(delay !== undefined && { start_delay: delay }),
        ...(resource === "fs" && { [DISK_META]: NO_DISK }),
      },
    };
    if (number === "local") return this.#request({ kind: "executeLocal", operation });
    if (number!.startsWith("restart-")) return this.#request({ kind: "restartLocal", operation });
    if (task === "cancel")
      return this.#request({
        kind: "cancel",
        ...head,
        resource: resource!,
        task: "monitor",
        intervalMs,
      });
    if (task === "forget") return this.#request({ kind: "forget", ...head, resource: resource! });
    return this.#request({ kind: "execute", ...head, budgetMs: 10_000, operation });
  }

  #request(request: ExecutorRequest): string {
    return this.#step({ kind: "request", token: 1, from: "local", request });
  }

  #step(input: ExecutorInput): string {
    const effects = this.#core.step(input, { nowMs: this.#nowMs, wallMs: 1_000_000 + this.#nowMs });
    return effects
      .map((effect) => this.#show(effect))
      .filter(Boolean)
      .join(" ");
  }

  #show(effect: ExecutorEffect): string {
    switch (effect.kind) {
      case "persist":
        for (const { key, value } of effect.records) {
          if (value === null) this.disk.delete(key);
          else this.disk.set(key, value);
        }
        return "*";
      case "reply": {
        this.replies.push(effect.reply);
        const { reply } = effect;
        if (reply.kind === "accepted") return `ok(${reply.sequence})`;
        if (reply.kind === "refused") return `no(${reply.reason},${reply.expected})`;
        const shown = (operation: Operation): string =>
          `${operation.task}-${operation.resource}${operation.intervalMs > 0 ? `-${operation.intervalMs}` : ""}`;
        return `claimed(${[...reply.history.map((result) => `${shown(result.operation)}=${result.status === "done" ? result.rc : result.status}`), ...reply.inFlight.map((operation) => `${shown(operation)}?`)].join(" ")})`;
      }
      case "spawn":
        this.active = effect.active;
        return `spawn${effect.callId}`;
      case "readSecrets":
      case "kill":
      case "reap":
        return `${effect.kind}${effect.callId}`;
      case "report":
        return `report(${effect.report.sequence}:${effect.report.results.map((result) => ` ${result.callId}=${result.status === "done" ? result.rc : result.status}`).join("")})`;
      case "result":
      case "repeatEnd":
      case "unwatch":
      case "reapLooks":
        return "";
      case "repeat":
        return `repeat(${effect.results.map(({ callId }) => callId).join(" ")})`;
    }
  }
}

const READY = "quorum+ claim(1.1)";

describe("an isolated node", () => {
  const BOTH = "1:start:a 1=0 2:start:b 2=0";
  const FOUR_FAILURES = "1:start:a 1=0 isolated 2=1 isolated 3=1 crash isolated 4=1 isolated 5=1";

  test.each([
    { name: "stops all resources at once", before: BOTH, stops: 2 },
    { name: "needs no quorum and no claim", before: `${BOTH} quorum- crash`, stops: 2 },
    { name: "stops each resource once", before: `${BOTH} isolated 3=0 4=0`, stops: 0 },
    { name: "stops a resource that a probe found", before: "1:monitor:a 1=8", stops: 1 },
    { name: "skips a resource that a probe did not find", before: "1:monitor:a 1=7", stops: 0 },
    { name: "stops a failed resource", before: "1:start:a 1=0 2:monitor:a:1000 2=7", stops: 1 },
    { name: "repeats the DC's failed stop", before: "1:stop:a 1=1", stops: 1 },
    { name: "stops a resource whose start ends later", before: "1:start:a isolated 1=0", stops: 1 },
    { name: "does not retry during other stops", before: `${BOTH} isolated 3=1`, stops: 0 },
    { name: "retries after the other stops", before: `${BOTH} isolated 3=1 4=0`, stops: 1 },
    { name: "tries five times", before: FOUR_FAILURES, stops: 1 },
    { name: "then gives up", before: `${FOUR_FAILURES} isolated 6=1`, stops: 0 },
    { name: "stops nothing in its next boot", before: `reboot ${READY} ${BOTH}`, stops: 0 },
  ])("$name", ({ before, stops }) => {
    const node = new Node();
    node.play(`${READY} ${before}`);
    expect(node.play("isolated").match(/spawn/g) ?? []).toHaveLength(stops);
  });
});

describe("restarts in place", () => {
  const STARTED = "1:start:a 1=0 ack(1)";
  const STOPPED = `${STARTED} quorum- restart-1:stop:a 2=0`;
  const REFUSED = /^no\(no-quorum,\d\)/;

  test.each([
    {
      name: "the stop is kept from the DC, and the start is reported",
      before: `${STARTED} quorum-`,
      script: "restart-1:stop:a 2=0 restart-1:start:a 3=0 quorum+",
      want: "* ok(1) * spawn2 | * | * ok(1) * spawn3 | * report(2: 3=0)",
    },
    {
      name: "a stop is reported once quorum is back, after its permit is gone from the disk",
      before: STOPPED,
      script: "quorum+",
      want: "* report(2: 2=0)",
    },
    {
      name: "a repeated stop repeats its result only to the policy-engine",
      before: STOPPED,
      script: "restart-1:stop:a",
      want: "repeat(2) ok(1)",
    },
    {
      name: "the permit survives a restart of the executor",
      before: `${STOPPED} crash`,
      script: "repeat restart-2:start:a",
      want: "repeat(2) ok(0) | * ok(0) * spawn3",
    },
    {
      name: "a claim during the start shows that start",
      before: `${STOPPED} restart-1:start:a`,
      script: "claim(2.2)",
      want: "* claimed(stop-a=0 start-a?)",
    },
    {
      name: "a step waits for an operation of the DC",
      before: `${STARTED} 2:migrate_to:a quorum-`,
      script: "restart-1:stop:a",
      want: "no(overloaded,3)",
    },
    {
      name: "no step runs with quorum",
      before: STARTED,
      script: "restart-1:stop:a",
      want: "no(invalid,2)",
    },
  ])("$name", ({ before, script, want }) => {
    const node = new Node();
    node.play(`${READY} ${before}`);
    expect(node.play(script)).toBe(want);
  });

  test.each([
    { name: "without a stop", before: `${STARTED} quorum-` },
    { name: "after a stop by the DC", before: `${STARTED} 2:stop:a 2=0 quorum-` },
    { name: "after a stop by no-quorum-policy", before: `${STARTED} quorum- local:stop:a 2=0` },
    { name: "after a failed stop", before: `${STARTED} quorum- restart-1:stop:a 2=1` },
    { name: "once quorum has been back", before: `${STOPPED} quorum+ quorum-` },
    { name: "after a claim", before: `${STOPPED} claim(2.2)` },
    { name: "after a claim and a crash", before: `${STOPPED} claim(1.1) crash` },
    {
      name: "after a claim during the stop",
      before: `${STARTED} quorum- restart-1:stop:a claim(2.2) 2=0`,
    },
    { name: "after a reboot", before: `${STOPPED} reboot` },
    { name: "twice for one stop", before: `${STOPPED} restart-1:start:a 3=1` },
  ])("no start $name", ({ before }) => {
    const node = new Node();
    node.play(`${READY} ${before}`);
    expect(node.play("restart-2:start:a")).toMatch(REFUSED);
  });

  test.each([
    { step: "stop", name: "after a stop by the DC", before: `${STARTED} 2:stop:a 2=0` },
    { step: "stop", name: "after a migration", before: `${STARTED} 2:migrate_to:a 2=0` },
    { step: "stop", name: "after a probe that found nothing", before: "1:monitor:a 1=7" },
    { step: "stop", name: "after a reboot", before: `${STARTED} reboot` },
    { step: "promote", name: "after a restart", before: `${STOPPED} restart-1:start:a 3=0` },
    { step: "monitor", name: "as a probe, which would reveal the stop", before: STOPPED },
  ])("no $step $name", ({ step, before }) => {
    const node = new Node();
    node.play(`${READY} ${before} quorum-`);
    expect(node.play(`restart-2:${step}:a`)).toMatch(REFUSED);
  });
});

describe("command admission", () => {
  test.each([
    {
      name: "accepts commands after a claim",
      script: `quorum+ claim(1.1) 1:start:a`,
      want: "* claimed() | ok(1) * spawn1",
    },
    {
      name: "refuses commands before a claim",
      script: "quorum+ 1:start:a",
      want: "no(not-claimed,1)",
    },
    {
      name: "an older authority is refused, by term and by view",
      script: "claim(2.5) claim(1.9) claim(2.4)",
      want: "* claimed() | no(stale-authority,1) | no(stale-authority,1)",
    },
    {
      name: "answers a repeated claim identically, without a write",
      script: "claim(1.1) claim(1.1)",
      want: "* claimed() | claimed()",
    },
    {
      name: "accepts a duplicate command without running it again",
      script: `${READY} 1:start:a 1:start:a`,
      want: "* claimed() | ok(1) * spawn1 | ok(1)",
    },
    {
      name: "refuses a sequence gap and returns the expected number",
      script: `${READY} 1:start:a 3:stop:a 2:monitor:b`,
      want: "* claimed() | ok(1) * spawn1 | no(out-of-order,2) | ok(2) * spawn2",
    },
    {
      name: "restarts sequence numbers at 1 for a new authority",
      script: `${READY} 1:start:a claim(1.2) 1:start:b`,
      want: "* claimed() | ok(1) * spawn1 | * claimed(start-a?) | ok(1) * spawn2",
    },
    {
      name: "refuses commands without quorum, and does not consume their sequence number",
      script: "claim(1.1) 1:start:a quorum+ 1:start:a quorum- 2:stop:a",
      want: "* claimed() | no(no-quorum,1) | ok(1) * spawn1 | no(no-quorum,2)",
    },
    {
      name: "treats missing membership updates as loss of quorum",
      script: `${READY} at(5000) 1:start:a at(5001) 2:start:b`,
      want: "* claimed() | ok(1) * spawn1 | no(no-quorum,2)",
    },
    {
      name: "fails an unknown task and a recurring start without blocking later commands",
      script: `${READY} 1:explode:a 2:start:a:10 3:start:b`,
      want: "* claimed() | * ok(1) report(1: 1=error) | ok(2) report(2: 1=error 2=error) | ok(3) * spawn3",
    },
    {
      name: "runs an agent's own recurring action",
      script: `${READY} 1:verify:a:10`,
      want: "* claimed() | ok(1) * spawn1",
    },
    {
      name: "an authority is remembered across a crash and a reboot",
      script: "claim(3.1) crash claim(2.9) reboot claim(3.0) claim(3.1)",
      want: "* claimed() | no(stale-authority,1) | * | no(stale-authority,1) | claimed()",
    },
    {
      name: "accepts local stop, demote and monitor only, and only without quorum",
      script: "local:stop:a local:start:b quorum+ local:stop:c",
      want: "ok(0) * spawn1 | no(no-quorum,1) | no(invalid,1)",
    },
  ])("$name", ({ script, want }) => {
    const node = new Node();
    expect(node.play(script)).toBe(want);
  });

  test.each(["", " 1=0 ack(1)"])("demands a new claim after a local stop:%s", (since) => {
    const node = new Node();
    node.play(`${READY} quorum- local:stop:disk quorum+${since}`);
    expect(node.play("1:start:app")).toBe("no(not-claimed,1)");
    expect(node.play("claim(1.1) 1:start:other")).toMatch(/ok\(1\) \* spawn/);
  });

  test("starts a new session when the same authority claims again after commands", () => {
    const node = new Node();
    node.play(`${READY} 1:start:a`);
    const request = {
      kind: "execute",
      authority: { term: 1, view: 1 },
      session: "life1",
      sequence: 2,
    } as const;
    expect(node.play("claim(1.1)")).toBe("claimed(start-a?)");
    const reply = node.replies.at(-1)!;
    expect(reply.kind === "claimed" && reply.session).toMatch(/^[0-9a-f]{16}$/);
    expect(reply.kind === "claimed" && reply.session).not.toBe(request.session);
    expect(node.play("1:start:b")).toBe("ok(1) * spawn2");
  });

  test("rejects local operations that arrive over the bus", () => {
    const core = createExecutorCore({
      node: "n1",
      bootId: "b",
      session: "s",
      config: { parallelMax: 1, membershipLossMs: 1 },
      stored: [],
    });
    const operation: Operation = {
      transitionKey: "k",
      resource: "a",
      agent: { class: "ocf", provider: "p", type: "t" },
      task: "stop",
      intervalMs: 0,
      timeoutMs: 1,
      targetRc: 0,
      parameters: {},
      meta: {},
    };
    const effects = core.step(
      { kind: "request", token: 7, from: "bus", request: { kind: "executeLocal", operation } },
      { nowMs: 0, wallMs: 0 },
    );
    expect(effects).toMatchObject([
      { kind: "reply", token: 7, reply: { kind: "refused", reason: "invalid" } },
    ]);
  });
});

describe("operation queues", () => {
  test.each([
    {
      name: "runs the operations of one resource in order",
      script: `${READY} 1:start:a 2:monitor:a 3:stop:a 1=0 2=0 3=0`,
      want: "* claimed() | ok(1) * spawn1 | ok(2) | ok(3) | * * spawn2 report(1: 1=0) | * * spawn3 report(2: 1=0 2=0) | * report(3: 1=0 2=0 3=0)",
    },
    {
      name: "runs different resources in parallel, up to the limit",
      script: `${READY} 1:start:a 2:start:b 3:start:c 4:start:d 5:start:e 2=0`,
      want: "* claimed() | ok(1) * spawn1 | ok(2) * spawn2 | ok(3) * spawn3 | ok(4) * spawn4 | ok(5) | * * spawn5 report(1: 2=0)",
    },
    {
      name: "reports a lingering run, but blocks the resource until its processes exit",
      script: `${READY} 1:stop:a 2:monitor:a 1=lingers tick 1=gone`,
      want: "* claimed() | ok(1) * spawn1 | ok(2) | * report(1: 1=timeout) | * * spawn2",
    },
    {
      name: "drops a queued command when its time budget expires",
      script: `${READY} 1:start:a 2:monitor:a at(10000)`,
      want: "* claimed() | ok(1) * spawn1 | ok(2) | report(1: 2=cancelled)",
    },
    {
      name: "fails a stop that a hung run blocked, but only cancels a blocked monitor",
      script: `${READY} 1:monitor:a 1=lingers 2:stop:a 3:monitor:a at(10000) claim(1.2)`,
      want: "* claimed() | ok(1) * spawn1 | * report(1: 1=timeout) | ok(2) | ok(3) | * report(3: 1=timeout 2=timeout 3=cancelled) | * claimed(monitor-a=timeout stop-a=timeout) report(3: 1=timeout 2=timeout 3=cancelled)",
    },
    {
      name: "reports a withheld run as cancelled",
      script: `${READY} 1:start:a quorum- 1=withheld quorum+ 2:start:a`,
      want: "* claimed() | ok(1) * spawn1 | * report(1: 1=cancelled) | ok(2) * spawn2",
    },
    {
      name: "cancels a queued start after loss of quorum, but runs a queued stop",
      script: `${READY} 1:monitor:a 2:start:a 3:monitor:b 4:stop:b quorum- 1=0 2=0`,
      want: "* claimed() | ok(1) * spawn1 | ok(2) | ok(3) * spawn2 | ok(4) | * report(2: 1=0 3=cancelled) | * * spawn4 report(3: 1=0 3=cancelled 2=0)",
    },
    {
      name: "an operation sent again under a new authority is not run twice",
      script: `${READY} 1:start:a claim(1.2) 1:start:a 1=0 claim(1.3) 1:start:a`,
      want: "* claimed() | ok(1) * spawn1 | * claimed(start-a?) | ok(1) | * report(1: 1=0) | * claimed(start-a=0) report(1: 1=0) | ok(1)",
    },
  ])("$name", ({ script, want }) => expect(new Node().play(script)).toBe(want));

  test("limits the queue length per resource", () => {
    const node = new Node();
    const script = Array.from({ length: 34 }, (_, i) => `${i + 1}:monitor:a`).join(" ");
    expect(node.play(`${READY} ${script}`).split(" | ").slice(-2)).toEqual([
      "ok(33)",
      "no(overloaded,34)",
    ]);
  });
});

describe("recurring monitors", () => {
  const STARTED = `${READY} 1:start:a 1=0 ack(1) 2:monitor:a:1000 2=0 ack(2)`;
  const started =
    "* claimed() | ok(1) * spawn1 | * report(1: 1=0) | ok(1) | ok(2) * spawn2 | * report(2: 2=0) | ok(2)";
  test.each([
    {
      name: "repeat one interval after they end, and report only changes",
      script: "at(999) at(1000) at(1300) 3=0 at(2299) at(2300) 4=7 ack(3) at(3300) 5=7",
      want: "spawn3 | spawn4 | * report(3: 4=7) | ok(2) | spawn5",
    },
    {
      name: "report an unchanged first result after being resubmitted",
      script: "3:monitor:a:1000 3=0",
      want: "ok(3) * spawn3 | * report(3: 3=0)",
    },
    {
      name: "are ended by a stop, which kills a running monitor",
      script: "at(1000) 3:stop:a 3=timeout 4=0 at(9000)",
      want: "spawn3 | kill3 ok(3) | * spawn4 | * report(3: 4=0) | report(3: 4=0)",
    },
    {
      name: "are removed from the schedule, the history and the CIB by cancel",
      script: "3:cancel:a:1000 ack(3) at(2000) claim(1.2)",
      want: "* ok(3) report(3: 2=cancelled) | ok(3) | * claimed(start-a=0)",
    },
    {
      name: "are killed by cancel without a report of the killed run",
      script: "at(1000) 3:cancel:a:1000 ack(3) 3=0 at(9000)",
      want: "spawn3 | kill3 * ok(3) report(3: 2=cancelled) | ok(3)",
    },
    {
      name: "are reported as cancelled if cancelled before the first run",
      script: "3:monitor:a 4:monitor:a:500 5:cancel:a:500",
      want: "ok(3) * spawn3 | ok(4) | ok(5) report(3: 4=cancelled)",
    },
    {
      name: "are ended by forget, which also clears the resource's history",
      script: "3:forget:a at(2000) claim(1.2)",
      want: "* * ok(3) | * claimed()",
    },
    {
      name: "continue without quorum and without a DC",
      script: "quorum- at(1000) 3=0 at(2000)",
      want: "spawn3 | spawn4",
    },
    {
      name: "wait while a command for their resource is running",
      script: "3:monitor:a at(1000) 3=0",
      want: "ok(3) * spawn3 | * * spawn4 report(3: 3=0)",
    },
  ])("$name", ({ script, want }) => {
    const node = new Node();
    expect(node.play(STARTED)).toBe(started);
    expect(node.play(script)).toBe(want);
  });

  test("use at most half of the slots, so hung monitors cannot block commands", () => {
    const node = new Node();
    node.play(`${READY} 1:monitor:a:1 2:monitor:b:1 3:monitor:c:1 1=0 2=0 3=0`);
    expect(node.play("at(1) 4:stop:d 5:stop:e")).toBe(
      "spawn4 spawn5 | ok(4) * spawn6 | ok(5) * spawn7",
    );
  });
});

describe("a recurring monitor with a start-delay", () => {
  const STARTED = `${READY} 1:start:a at(2000) 1=0 ack(1)`;
  const MONITOR = "monitor:a:1000:20000:5000";
  // The core answers ack(1) at once. The scripts use that answer as a marker in the output, to show
  // whether another effect came before or after the ack(1).
  test.each([
    {
      name: "first runs once the delay since the start has passed, then at each interval",
      script: `2:${MONITOR} at(6999) ack(1) at(7000) 2=0 ack(2) at(7999) ack(2) at(8000)`,
      want: "ok(2) | ok(2) | * spawn2 | * report(2: 2=0) | ok(2) | ok(2) | spawn3",
    },
    {
      name: "is not reported as in flight to a new DC",
      script: `2:${MONITOR} claim(1.2)`,
      want: "ok(2) | * claimed(start-a=0)",
    },
    {
      name: "does not restart its delay when resubmitted",
      script: `2:${MONITOR} at(4000) claim(1.2) quorum+ 1:${MONITOR} at(6999) ack(0) at(7000)`,
      want: "ok(2) | * claimed(start-a=0) | ok(1) | ok(1) | * spawn2",
    },
    {
      name: "does not restart its delay when resubmitted after an executor restart",
      script: `2:${MONITOR} at(4000) crash claim(1.1) quorum+ 1:${MONITOR} at(6999) ack(0) at(7000)`,
      want: "ok(2) | claimed(start-a=0) | ok(1) | ok(1) | * spawn2",
    },
    {
      name: "runs at once if the resource started long ago",
      script: `at(60000) quorum+ 2:${MONITOR} 2=7`,
      want: "ok(2) * spawn2 | * report(2: 2=7)",
    },
    {
      name: "ends with a stop",
      script: `2:${MONITOR} 3:stop:a 2=0 ack(2) at(9000)`,
      want: "ok(2) | ok(3) * spawn2 | * report(2: 2=0) | ok(3)",
    },
    {
      name: "ends when it is cancelled",
      script: `2:${MONITOR} 3:cancel:a:1000 at(9000)`,
      want: "ok(2) | ok(3)",
    },
    {
      name: "reports its first result even if it replaces an existing monitor",
      script: `2:monitor:a:1000 2=0 ack(2) 3:${MONITOR} at(6999) ack(2) at(7000) 3=0`,
      want: "ok(2) * spawn2 | * report(2: 2=0) | ok(2) | * ok(3) | ok(3) | spawn3 | * report(3: 3=0)",
    },
    {
      name: "ignores a delay that is not in milliseconds",
      script: "2:monitor:a:1000:20000:30s",
      want: "ok(2) * spawn2",
    },
  ])("$name", ({ script, want }) => {
    const node = new Node();
    node.play(STARTED);
    expect(node.play(script)).toBe(want);
  });

  test("counts the delay from the first command if the resource was not started on this node", () => {
    const node = new Node();
    node.play(`${READY} 1:${MONITOR} at(3000) claim(1.2) quorum+ 1:${MONITOR}`);
    expect(node.play("at(4999) ack(0) at(5000)")).toBe("ok(1) | * spawn1");
  });

  test("waits the full delay with interval-origin, however long ago the resource started", () => {
    const due = { meta: { start_delay: "5000", interval_origin: "x" } };
    expect(remainingDelayMs(due, { changedAtMs: 0, wallMs: 1e9 })).toBe(5_000);
    expect(
      remainingDelayMs({ meta: { start_delay: "5000" } }, { changedAtMs: 9e9, wallMs: 1e9 }),
    ).toBe(5_000);
  });
});

describe("reports", () => {
  test("are resent every 500 ms, starting at the oldest unacknowledged result", () => {
    const node = new Node();
    node.play(`${READY} 1:start:a 2:start:b`);
    expect(node.play("1=0 2=0 at(499) at(500) ack(1) at(1000) ack(2) at(9000)")).toBe(
      "* report(1: 1=0) | * report(2: 1=0 2=0) | report(2: 1=0 2=0) | ok(2) | report(2: 2=0) | ok(2)",
    );
  });

  test("ignore an acknowledgement of a sequence number that was never sent", () => {
    const node = new Node();
    node.play(`${READY} 1:start:a`);
    expect(node.play("ack(9) 1=0 ack(9) at(500) ack(1) at(1000)")).toBe(
      "ok(1) | * report(1: 1=0) | ok(1) | report(1: 1=0) | ok(1)",
    );
  });

  test("carry at most 32 results, and the rest follow after the acknowledgement", () => {
    const node = new Node();
    node.play(READY);
    for (let i = 1; i <= 40; i++) node.play(`${i}:start:r${i} ${i}=0`);
    expect(node.play("at(500)")).toMatch(/^report\(32: .* 32=0\)$/);
    expect(node.play("ack(32)")).toMatch(/^ok\(40\) report\(40: 33=0 .*40=0\)$/);
  });
});

test.each(["ack(1)", "crash"])("a start is repeated to the policy-engine after %s", (word) => {
  const node = new Node();
  node.play(`${READY} 1:start:a 1=0 ${word}`);
  expect(node.play("repeat")).toContain("repeat(1)");
});

test("a start is not repeated after the resource's stop", () => {
  const node = new Node();
  node.play(`${READY} 1:start:a 1=0 2:stop:a 2=0 crash`);
  expect(node.play("repeat")).toContain("repeat()");
});

describe("a repeated monitor", () => {
  const TWO_MONITORS = `${READY} 1:monitor:a:1000 1=0 2:monitor:a:1500 2=0 ack(2)`;
  test.each([
    {
      name: "writes nothing while its result is unchanged",
      script: "at(1000) 3=0 at(1500) 4=0 at(2000) 5=0",
      want: "spawn3 | spawn4 | spawn5",
    },
    {
      name: "is recorded again after another operation has replaced its record",
      script: "3:notify:a 3=0 ack(3) at(1000) 4=0 at(1500)",
      want: "ok(3) * spawn3 | * report(3: 3=0) | ok(3) | * spawn4 | spawn5",
    },
    {
      name: "writes once if the disk is in doubt",
      script: "doubt at(1000) 3=0 at(1500)",
      want: "* spawn3 | spawn4",
    },
    {
      name: "keeps its record while its processes linger",
      script: "at(1000) 3=lingers crash",
      want: "spawn3 | * report(3: 3=timeout) | reap2",
    },
    {
      name: "keeps the call id of a reported result from being used again",
      script: "at(1000) 3=7 ack(3) 3:cancel:a:1000 crash 3=gone",
      want: "spawn3 | * report(3: 3=7) | ok(2) | * ok(3) report(4: 3=cancelled) | reap3 | * * spawn4",
    },
  ])("$name", ({ script, want }) => {
    const node = new Node();
    node.play(TWO_MONITORS);
    expect(node.play(script)).toBe(want);
  });
});

describe("a restart of the executor", () => {
  const BEFORE = `${READY} 1:start:a 1=0 2:monitor:a:1000 2=0 3:start:b`;
  test.each([
    {
      name: "resumes monitors, and reports an interrupted run as lost once its processes exit",
      script: "crash 2=gone claim(1.1) 3=gone",
      want: "reap2 reap3 | * * spawn4 | claimed(start-a=0 monitor-a-1000=0 start-b?) | * report(1: 3=lost)",
    },
    {
      name: "blocks a resource until its interrupted run has exited",
      script: "crash 2=gone quorum+ claim(1.1) 1:stop:b 3=gone",
      want: "reap2 reap3 | * * spawn4 | claimed(start-a=0 monitor-a-1000=0 start-b?) | ok(1) | * * spawn5 report(1: 3=lost)",
    },
    {
      name: "reports a stuck run as lost after its timeout, but keeps the resource blocked",
      script: "crash 2=gone claim(1.1) at(19999) at(20000) claim(1.2) quorum+ 1:stop:b 3=gone",
      want: "reap2 reap3 | * * spawn4 | claimed(start-a=0 monitor-a-1000=0 start-b?) | * report(1: 3=lost) | * claimed(start-a=0 monitor-a-1000=0 start-b=lost) report(1: 3=lost) | ok(1) | * * spawn5",
    },
    {
      name: "discards the history after a reboot",
      script: "reboot claim(1.1) at(5000)",
      want: "* | claimed()",
    },
    {
      name: "reports an interrupted probe as cancelled",
      script: "4:monitor:c crash 2=gone claim(1.1) 4=gone",
      want: "ok(4) * spawn4 | reap2 reap3 reap4 | * * spawn5 | claimed(start-a=0 monitor-a-1000=0 start-b? monitor-c?) | * report(1: 4=cancelled)",
    },
    {
      name: "does not report an interrupted recurring monitor",
      script: "at(1000) crash claim(1.1) 2=gone",
      want: "spawn4 report(2: 1=0 2=0) | reap2 reap3 | claimed(start-a=0 monitor-a-1000=0 start-b?) | * * spawn4",
    },
    {
      name: "does not report a lingering run a second time as lost",
      script: "3=lingers crash 2=gone 3=gone claim(1.1)",
      want: "* report(3: 1=0 2=0 3=timeout) | reap2 reap3 | * * spawn4 | * | claimed(start-a=0 monitor-a-1000=0 start-b=timeout)",
    },
  ])("$name", ({ script, want }) => {
    const node = new Node();
    node.play(BEFORE);
    expect(node.play(script)).toBe(want);
  });

  test("stores the pid of a run once it is known", () => {
    const disk = new Map<string, string | null>();
    const core = createExecutorCore({
      node: "n1",
      bootId: "b",
      session: "s",
      config: { parallelMax: 1, membershipLossMs: 1 },
      stored: [],
    });
    const operation: Operation = {
      transitionKey: "k",
      resource: "a",
      agent: { class: "ocf", provider: "p", type: "t" },
      task: "stop",
      intervalMs: 0,
      timeoutMs: 1,
      targetRc: 0,
      parameters: {},
      meta: {},
    };
    const time = { nowMs: 0, wallMs: 0 };
    const inputs: ExecutorInput[] = [
      { kind: "restored" },
      { kind: "request", token: 1, from: "local", request: { kind: "executeLocal", operation } },
      { kind: "spawned", callId: 1, pid: 4242, startTime: "99" },
    ];
    for (const input of inputs)
      for (const effect of core.step(input, time))
        if (effect.kind === "persist")
          for (const { key, value } of effect.records) disk.set(key, value);
    const again = createExecutorCore({
      node: "n1",
      bootId: "b",
      session: "t",
      config: { parallelMax: 1, membershipLossMs: 1 },
      stored: [...disk].map(([key, value]) => ({ key, value })),
    });
    expect(again.step({ kind: "restored" }, time)).toEqual([
      { kind: "reapLooks", session: "looks-n1-b" },
      { kind: "reap", callId: 1, session: "s", operation, pid: 4242, startTime: "99" },
    ]);
  });
});

test("tells the agent whether the resource was started on this node and not stopped since", () => {
  const node = new Node();
  const actives = [
    `${READY} 1:monitor:a 1=7`,
    "2:start:a 2=0",
    "3:monitor:a 3=0",
    "crash 4:monitor:a quorum+ claim(1.2) 1:monitor:a 4=0",
    "2:stop:a 5=0",
    "3:monitor:a 6=7",
    "4:start:a 7=1",
    "5:monitor:a 8=7",
  ].map((script) => {
    node.play(script);
    return node.active;
  });
  expect(actives).toEqual([false, false, true, true, true, false, false, false]);
});

describe("a clean leave", () => {
  test.each([
    {
      name: "is acknowledged once the last result is committed, and blocks new commands",
      script: `1:start:a 2:monitor:a close(1.1) 1=0 ack(2) 3:start:b close(1.1) claim(1.1)`,
      want:
        "ok(1) * spawn1 | ok(2) | * report(1: 2=cancelled) | * report(2: 2=cancelled 1=0) | " +
        "ok(2) ok(2) | no(closed,3) | ok(2) | no(closed,3)",
    },
    {
      name: "survives a restart, until a newer authority claims the executor",
      script: "close(1.1) crash claim(1.1) claim(1.2) quorum+ 1:start:a",
      want: "* ok(0) | no(closed,1) | * claimed() | ok(1) * spawn1",
    },
    {
      name: "is refused if a newer claim arrives first",
      script: "1:start:a close(1.1) claim(2.1)",
      want: "ok(1) * spawn1 | * | * no(stale-authority,1) claimed(start-a?)",
    },
  ])("$name", ({ script, want }) => {
    const node = new Node();
    node.play(READY);
    expect(node.play(script)).toBe(want);
  });
});

test("keeps rc 192 for an agent that could not be run", () => {
  const time = { nowMs: 0, wallMs: 0 };
  const core = createExecutorCore({
    node: "n",
    bootId: "b",
    session: "s",
    config: { parallelMax: 4, membershipLossMs: 5_000 },
    stored: [],
  });
  const agent = { class: "ocf", provider: "test", type: "Dummy" };
  const operation: Operation = {
    transitionKey: "k",
    resource: "r",
    agent,
    task: "stop",
    intervalMs: 0,
    timeoutMs: 9,
    targetRc: 0,
    parameters: {},
    meta: {},
  };
  const request: ExecutorRequest = { kind: "executeLocal", operation };
  const [spawned] = core
    .step({ kind: "request", token: 1, from: "local", request }, time)
    .flatMap((effect) => (effect.kind === "spawn" ? [effect.callId] : []));
  const outcome = { status: "error", rc: 192, exitReason: "spawn E2BIG" } as const;
  const effects = core.step({ kind: "ended", callId: spawned!, outcome, lingering: false }, time);
  expect(
    effects.flatMap((effect) => (effect.kind === "result" ? [effect.result] : [])),
  ).toMatchObject([{ status: "error", rc: 192 }]);
});

test("gives a new failure time to a recurring operation that is resubmitted and fails again", () => {
  const node = new Node();
  const changedAt = (authority: string): number | undefined => {
    node.play(`claim(${authority})`);
    const reply = node.replies.at(-1)!;
    return reply.kind === "claimed" ? reply.history.at(-1)?.rcChangedAtMs : undefined;
  };
  node.play(`${READY} 1:monitor:a:1000 1=7`);
  const first = changedAt("1.2")!;
  node.play("quorum+ at(1000) 2=7");
  expect(changedAt("2.1"), "a continuing failure keeps its time").toBe(first);
  node.play("at(60000) 3=7 quorum+ 1:monitor:a:1000 4=7");
  expect(changedAt("2.2")).toBeGreaterThan(first);
});

describe("disks", () => {
  test.each([
    {
      name: "a start that finds another disk is cancelled, and leaves no history",
      before: "1:start:fs",
      script: "1=203/x ack(1) claim(2.2)",
      want: /report\(1: 1=cancelled\).*claimed\(\)/,
    },
    {
      name: "without a report, its exit code is a failure",
      before: "1:start:fs",
      script: "1=203",
      want: /report\(1: 1=203\)/,
    },
    {
      name: "the stop before such a restart without quorum is reported",
      before: "1:start:fs 1=0/x ack(1) quorum- restart-1:stop:fs 2=0 restart-1:start:fs",
      script: "3=203/y",
      want: /report\(3: 2=0 3=cancelled\)/,
    },
    {
      name: "a monitor reports the first disk that it shows, once",
      before: "1:monitor:fs:1000 1=0 ack(1) at(1000)",
      script: "2=0/x ack(2) at(2000) 3=0/x",
      want: /report\(2: 2=0\).*spawn3$/,
    },
  ])("$name", ({ before, script, want }) => {
    const node = new Node();
    node.play(`${READY} ${before}`);
    expect(node.play(script)).toMatch(want);
  });
});
