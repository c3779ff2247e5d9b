import { CRASH_REPORTS_ATTRIBUTE, err, ok, parseCrashReportStatus } from "@quorate/core";
import { receiptFor, tokenOfReceipt } from "@quorate/membership";
import { transientAttribute } from "@quorate/replica";
import { expect, test } from "vitest";
import { fakeTaskContext } from "../testbed/fake-task-context.ts";
import { LivenessBench, SILENT, cibWith } from "../testbed/liveness-bench.ts";
import { AttributeWriter } from "./attribute-writer.ts";
import { type CrashReportPorts, CrashReportSender } from "./crash-report-sender.ts";

/** Node n1, with a model of its netconsole. */
class Machine implements CrashReportPorts {
  readonly bench = new LivenessBench({ "crash-reports": "true" });
  readonly sender: CrashReportSender;
  readonly targets = new Map<string, string>();
  readonly unreached = new Set<string>();
  network = "10.0.0";
  failure: string | null = null;
  tests = 0;
  #receipts: { node: string; token: string }[] = [];

  constructor() {
    const { bench } = this;
    const { replica } = bench;
    const base = fakeTaskContext({ node: "n1", replica, clock: bench });
    const report = () => ({ ...bench.report, testReceipts: this.#receipts });
    const engine = Object.defineProperty(base.engine, "report", { get: report });
    const context = { ...base, engine };
    this.sender = new CrashReportSender(context, new AttributeWriter(context), this);
  }

  get status(): unknown {
    const { cib } = this.bench.replica;
    return parseCrashReportStatus(transientAttribute(cib, "n1", CRASH_REPORTS_ATTRIBUTE));
  }

  run(seconds: number): void {
    for (let left = seconds; left > 0; left--) {
      this.bench.nowMs += 1_000;
      this.sender.tick();
    }
  }

  pathTo: CrashReportPorts["pathTo"] = (peer) => {
    return {
      localAddress: `${this.network}.1`,
      peerAddress: `${this.network}.${peer[1]}`,
      port: 1,
    };
  };

  setTargets: CrashReportPorts["setTargets"] = (targets, onDone) => {
    if (this.failure !== null) return onDone(err(this.failure));
    const results = targets.flatMap(({ node, paths }) => {
      if (paths === null) return [];
      const isSame = this.targets.get(node) === paths[0]!.peerAddress;
      this.targets.set(node, paths[0]!.peerAddress);
      return [[node, ok(isSame ? ("same" as const) : ("changed" as const))] as const];
    });
    onDone(ok(new Map(results)));
  };

  removeTargets: CrashReportPorts["removeTargets"] = (onDone) => {
    this.targets.clear();
    onDone(null);
  };

  writeKernelLog: CrashReportPorts["writeKernelLog"] = (line, onDone) => {
    const token = tokenOfReceipt(receiptFor(line)!)!;
    const reached = [...this.targets.keys()].filter((node) => !this.unreached.has(node));
    this.#receipts.push(...reached.map((node) => ({ node, token })));
    onDone(null);
  };

  newToken = (): string => String(++this.tests).padStart(16, "0");
}

const WORKING = { reaches: ["n2", "n3"], problem: null };

test("tests the paths at once, and then once an hour", () => {
  const machine = new Machine();
  machine.run(2);
  expect(machine.status).toEqual(WORKING);
  machine.run(3_500);
  expect(machine.tests).toBe(1);
  machine.run(400);
  expect(machine.tests).toBe(2);
});

test("follows a new address and a rebooted peer, but does not test after a pause", () => {
  const machine = new Machine();
  machine.run(2);
  machine.bench.see(SILENT);
  machine.run(2);
  machine.bench.see({});
  machine.run(2);
  expect(machine.tests).toBe(1);
  machine.bench.see({ bootId: "next" });
  machine.run(2);
  expect(machine.tests).toBe(2);
  machine.network = "10.9.9";
  machine.run(2);
  expect([machine.tests, ...machine.targets.values()]).toEqual([3, "10.9.9.2", "10.9.9.3"]);
});

test("restores a target that the kernel has dropped", () => {
  const machine = new Machine();
  machine.run(2);
  machine.targets.delete("n3");
  machine.run(305);
  expect([machine.targets.has("n3"), machine.tests]).toEqual([true, 2]);
});

test("a path that breaks is a problem after three tests, until it works again", () => {
  const machine = new Machine();
  machine.run(2);
  machine.unreached.add("n3");
  machine.run(3_605);
  expect([machine.tests, machine.sender.findings]).toEqual([3, []]);
  machine.run(10);
  expect(machine.sender.findings).toMatchObject([
    { kind: "crash-reports", node: "n1", text: expect.stringContaining("did not reach n3.") },
  ]);
  expect(machine.status).toMatchObject({ reaches: ["n2"] });
  machine.unreached.clear();
  machine.run(65);
  expect([machine.status, machine.sender.findings]).toEqual([WORKING, []]);
});

test("a missing module is a problem at once", () => {
  const machine = new Machine();
  machine.failure = "cannot load netconsole";
  machine.run(1);
  expect(machine.status).toEqual({ reaches: [], problem: "cannot load netconsole" });
});

test("disabling removes the targets and the result", () => {
  const machine = new Machine();
  machine.run(2);
  const { replica } = machine.bench;
  const [configuration] = cibWith({}).root.children;
  const { root } = replica.cib;
  replica.cib = {
    ...replica.cib,
    root: { ...root, children: root.children.with(0, configuration!) },
  };
  expect(machine.status).toEqual(WORKING);
  machine.run(1);
  expect([machine.targets.size, machine.status]).toEqual([0, null]);
});

test("uses a bridge as soon as the administrator allows it", () => {
  const machine = new Machine();
  const { setTargets } = machine;
  machine.setTargets = (targets, onDone) =>
    targets.every((one) => one.mayUseBridge) ? setTargets(targets, onDone) : onDone(err("bridge"));
  machine.run(2);
  expect(machine.status).toMatchObject({ problem: "bridge" });
  machine.bench.replica.cib = cibWith({
    "crash-reports": "true",
    "crash-reports-on-bridge": "true",
  });
  machine.run(2);
  expect(machine.targets.size).toBe(2);
});
