/** Connects the replication check to this machine's programs and to the other nodes (ADR 0047). */
import { type XmlElement, configurationOf } from "@quorate/cib";
import { type NodeName, SHARED_ITEMS_LEVEL } from "@quorate/core";
import { type CopyReading, databaseCopies, findCopy, runningCopies } from "@quorate/health";
import { readCopies } from "@quorate/machine";
import {
  COPY_ANSWER_MS,
  type CheckedCopies,
  type CopyReadings,
  type Engine,
  createReplicationCheck,
} from "@quorate/policy-engine";
import { createProcessStarter, systemTimers } from "@quorate/runtime";
import { readResourceSecrets, secretDirectories } from "@quorate/runtime/input";
import { startCalls } from "@quorate/scheduler";
import { sharedRun } from "../analysis/shared-run.ts";
import type { NodeQueries } from "../bus/node-queries.ts";
import type { StartOptions } from "./start-options.ts";

const EXEMPT: CopyReading = {
  kind: "unchecked",
  cause: "it is unmanaged, in maintenance, or has node-checks=false",
  facts: { isExempt: true },
};

/** Reads this node's copies. The parameters come from its own replica, never from the caller. */
export function createCopyReader(
  { config: { node, paths }, clock, log, shutdown }: StartOptions,
  engine: Pick<Engine, "replica">,
): (request?: { readonly positionsOnly: boolean }) => Promise<CopyReadings> {
  const known = new WeakMap<XmlElement, ReturnType<typeof startCalls>>();
  let starter: ReturnType<typeof createProcessStarter> | undefined;
  shutdown.on("replication checks", () => starter?.close());
  const memory = new Map();

  async function read(positionsOnly: boolean): Promise<CopyReadings> {
    const { cib } = engine.replica;
    const configuration = configurationOf(cib.root);
    if (!known.has(configuration)) known.set(configuration, startCalls(cib, clock.wallMs(), node));
    const calls = known.get(configuration)!;
    const isLiteral = engine.replica.featureLevel < SHARED_ITEMS_LEVEL;
    const directories = isLiteral ? [] : secretDirectories(paths.data);
    const running = runningCopies(cib, [node]);
    const databases = positionsOnly ? [] : databaseCopies(cib, [node]);
    const stopped = databases.filter((copy) => findCopy(running, copy) === undefined);
    const exempt = [...running, ...stopped].filter(({ primitive }) => !calls.has(primitive));
    const copies = [];
    for (const copy of running.filter(({ primitive }) => calls.has(primitive))) {
      const { parameters } = calls.get(copy.primitive)!;
      const agent = { class: "ocf", provider: null, type: copy.agent };
      // Without the secret the login fails, which the reading says
      const { values } = await readResourceSecrets({ agent, parameters }, directories);
      copies.push({ ...copy, parameters: { ...parameters, ...values } });
    }
    for (const copy of stopped.filter(({ primitive }) => calls.has(primitive)))
      copies.push({ ...copy, parameters: calls.get(copy.primitive)!.parameters, isStopped: true });
    starter ??= createProcessStarter(log);
    return {
      ...Object.fromEntries(exempt.map(({ primitive }) => [primitive, EXEMPT])),
      ...(await readCopies(starter.run, copies, { positionsOnly, memory })),
    };
  }

  const [full, brief] = [sharedRun(() => read(false)), sharedRun(() => read(true))];
  return (request) => (request?.positionsOnly === true ? brief() : full());
}

/** Checks the copies on all nodes. Never rejects. */
export function createClusterCopyCheck(
  { clock }: StartOptions,
  engine: Pick<Engine, "replica" | "report">,
  queries: Pick<NodeQueries, "ask">,
): () => Promise<CheckedCopies> {
  async function readingsOf(
    node: NodeName,
    value: { readonly positionsOnly: boolean },
  ): Promise<CopyReadings> {
    const answer = await queries.ask(node, { $case: "replication", value }, COPY_ANSWER_MS);
    return answer?.$case === "replication" ? (JSON.parse(answer.value) as CopyReadings) : {};
  }
  const check = createReplicationCheck({
    engine,
    timers: systemTimers(clock),
    ask: (node, request, onAnswer) =>
      void readingsOf(node, request).then(onAnswer, () => onAnswer({})),
  });
  return () =>
    new Promise((resolve) => check((copies, inspected) => resolve({ copies, inspected })));
}
