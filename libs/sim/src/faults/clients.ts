/**
 * Concurrent clients that read and change the CIB on any node. cib-history.ts checks the results.
 */
import { attribute, findById, serializeXml, withChildren } from "@quorate/cib";
import type { Cib, CibOperation } from "@quorate/cib";
import { type CommandOutcome, type Replica, revisionIndex } from "@quorate/replica";
import { type Prng, assert } from "@quorate/core";
import { isLoggedAsPatch } from "@quorate/policy-engine";
import { type Change, type ChangeKind, CibHistory, type Values } from "../checks/cib-history.ts";
import type { PolicyEngine } from "../daemons/policy-engine.ts";
import type { World } from "../world.ts";
import { PART_PAUSE_MS_MAX, hasPartialLoad, loadParts } from "./large-loads.ts";

/** The option names that the clients change. There are only a few, so that changes conflict. */
const NAMES = ["a", "b", "c"] as const;
const KINDS: readonly ChangeKind[] = ["create", "create", "modify", "delete", "swap"];
const KINDS_WITH_LOADS: readonly ChangeKind[] = ["modify", "delete", "swap", "swap", "swap"];
const CLIENTS = 3;
const PAUSE_MS = 5_000;
/** With idle mode, changes are rarer, so that most faults strike an idle cluster. */
const IDLE_PAUSE_MS = 50_000;
/** The id of a cluster property set that only these clients write. */
const SET = "clients";

export class Clients {
  readonly history: CibHistory = new CibHistory();
  readonly #world: World;
  readonly #prng: Prng;
  readonly #loads: boolean;
  #isWorking = true;

  /** With `loads`, most changes are large loads. */
  constructor(world: World, prng: Prng, { loads }: { readonly loads: boolean }) {
    this.#loads = loads;
    this.#world = world;
    this.#prng = prng;
    world.checker.onChange = (id, index) => this.history.committed(id, index);
    world.checker.onUnwritten = (index) => this.history.unwritten(index);
    for (let client = 0; client < CLIENTS; client++) this.#pause();
  }

  stop(): void {
    this.#isWorking = false;
  }

  #pause(): void {
    const pauseMs = this.#world.idleMode ? IDLE_PAUSE_MS : PAUSE_MS;
    this.#world.queue.after(1 + this.#prng.below(pauseMs), () => {
      if (!this.#isWorking) return;
      // Sometimes two clients act at the same moment
      for (let together = this.#prng.below(3) === 0 ? 2 : 1; together > 0; together--) this.#act();
      this.#pause();
    });
  }

  #act(): void {
    const { names, nodes } = this.#world;
    const node = nodes.get(names[this.#prng.below(names.length)]!)!;
    const engine = node.reachableEngine;
    if (engine === null || engine.running.replica.lastChange.atMs === 0) return;
    this.#look(engine);
    const { replica } = engine.running;
    const id = `change-${this.#world.nextNumber()}`;
    const kinds = this.#loads ? KINDS_WITH_LOADS : KINDS;
    const change: Change = {
      id,
      kind: kinds[this.#prng.below(kinds.length)]!,
      name: NAMES[this.#prng.below(NAMES.length)]!,
      value: id,
      readAt: replica.applied,
      askedAtMs: this.#world.queue.nowMs,
    };
    this.history.asked(change);
    const operation = operationOf(change, replica.cib);
    const about = { requestId: id, by: "a client" };
    const { wallMs: atMs } = node.time();
    const onAnswer = ({ error }: Pick<CommandOutcome, "error">): void => {
      if (error?.code === "QUORATE_NO_QUORUM") return; // the change may still be applied later
      const answer = { refusal: error?.code ?? null, atMs: this.#world.queue.nowMs };
      this.history.answered(id, engine.session, answer);
      this.#look(engine);
    };
    if (!this.#loads || !isLoggedAsPatch(replica, operation))
      return engine.request(id, { kind: "cib", ...about, operation, atMs }, onAnswer);
    const parts = loadParts(replica.cib, operation, id);
    const patch = { ...about, atMs, patchId: id, base: revisionIndex(replica), changes: "" };
    const send = (at: number): void => {
      if (!this.#isWorking || node.reachableEngine !== engine) return;
      const part = parts[at]!;
      const requestId = part.isLast ? id : `${id}/${at}`;
      engine.request(requestId, { kind: "cibPatch", ...patch, ...part, requestId }, (outcome) => {
        const result = outcome.error?.code ?? "committed";
        this.#world.note(`load ${id}, part ${at + 1} of ${parts.length}: ${result}`);
        if (part.isLast || outcome.error !== null) return onAnswer(outcome);
        this.#look(engine);
        this.#world.queue.after(1 + this.#prng.below(PART_PAUSE_MS_MAX), () => send(at + 1));
      });
    };
    send(0);
  }

  #look({ session, running }: PolicyEngine): void {
    const { applied, cib }: Replica = running.replica;
    assert(
      !this.#loads || !hasPartialLoad(cib),
      `after entry ${applied}, a load is applied in part`,
    );
    this.history.looked(session, { applied, values: valuesOf(cib) });
  }
}

export function valuesOf({ root }: Cib): Values {
  const pairs = findById(root, SET)?.children ?? [];
  return Object.fromEntries(
    pairs.map((pair) => [attribute(pair, "name") ?? "", attribute(pair, "value") ?? ""]),
  );
}

function operationOf({ kind, name, value }: Change, cib: Cib): CibOperation {
  const xml = `<nvpair id="${name}" name="${name}" value="${value}"/>`;
  switch (kind) {
    case "create":
      return { kind, section: "crm_config", xml, parentId: SET };
    case "modify":
      return { kind, section: "crm_config", xml, allowCreate: false };
    case "delete":
      return { kind, section: "crm_config", xml };
    case "swap":
      return { kind: "replace", section: "all", xml: withValue(cib, { name, xml }), force: false };
  }
}

/** Returns the whole configuration with one value edited, as a client would send it. */
function withValue({ root }: Cib, { name, xml }: { name: string; xml: string }): string {
  const configuration = root.children.filter((section) => section.name !== "status");
  const document = serializeXml(withChildren(root, configuration));
  const old = new RegExp(`<nvpair id="${name}"[^>]*/>`);
  if (old.test(document)) return document.replace(old, xml);
  return document
    .replace(
      new RegExp(`<cluster_property_set id="${SET}"/>`),
      `<cluster_property_set id="${SET}"></cluster_property_set>`,
    )
    .replace(new RegExp(`(<cluster_property_set id="${SET}">)`), `$1${xml}`);
}
