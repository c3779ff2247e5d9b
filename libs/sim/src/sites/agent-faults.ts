/** The failures and vetoes that a script has ordered for the site's agents. */
import { type Call, primitiveOf } from "./judge/call.ts";
import { GAINS } from "./judge/copies.ts";

type Place = Pick<Call, "resource" | "node">;

/**
 * An exit code, a call that never ends, a `migrate_to` that fails after its work is done, or a
 * failure whose cause the agent names.
 * site-agents.ts keeps the codes truthful.
 */
export type Spoiling = number | "hang" | "late" | "disk" | "refusal";

/** Stands for every node, or for every task. */
export const ALL = "all";

export interface AgentFault {
  readonly primitive: string;
  /** `monitor` includes probes, and `probe` means only those. */
  readonly task: string;
  readonly node: string;
  readonly how: Spoiling;
  /** False if only the next such call fails. */
  readonly lasts: boolean;
  /** Spares the calls that have this parameter, such as `size=2`. */
  readonly unless?: string;
}

/** A daemon that exits this long after each start. */
export interface ShortLife extends Pick<AgentFault, "primitive" | "node"> {
  readonly livesMs: number;
}

export class AgentFaults {
  readonly shortLives: Set<ShortLife> = new Set();
  #faults: readonly AgentFault[] = [];
  /** Promotion scores by `primitive node`. Null deletes the score. */
  readonly #vetoes = new Map<string, string | null>();

  /** The exit codes of agents that lack a file, by `primitive node`. */
  readonly #missingFiles = new Map<string, number>();
  /** False once the script has ended, because a copy may need its stop without its provider. */
  needsProviders = true;

  removeFile(primitive: string, node: string, rc: number): void {
    this.#missingFiles.set(`${primitive} ${node}`, rc);
  }

  /** Returns the code with which the agent rejects a start or stop for want of a file, or null. */
  missingFile({ resource, node }: Place): number | null {
    return this.#missingFiles.get(`${primitiveOf(resource)} ${node}`) ?? null;
  }

  add(fault: AgentFault): void {
    this.#faults = [fault, ...this.#faults];
  }

  remove(fault: AgentFault): void {
    this.#faults = this.#faults.filter((one) => one !== fault);
  }

  /** True if a start or a promotion would fail now. */
  preventsStart(place: Place): boolean {
    return this.#faults.some((one) => one.task in GAINS && concerns(one, place));
  }

  /** Returns how long a daemon that starts now will live, or null if it stays. */
  lifeMsOf(place: Place): number | null {
    return this.shortLives.values().find((one) => concerns(one, place))?.livesMs ?? null;
  }

  veto(primitive: string, node: string, score: string | null): void {
    this.#vetoes.set(`${primitive} ${node}`, score);
  }

  repair(): void {
    this.#faults = [];
    this.shortLives.clear();
    this.#vetoes.clear();
    this.#missingFiles.clear();
  }

  /** Returns how the call fails, or null. Uses up a fault that does not last. */
  take(call: Call): Spoiling | null {
    const isProbe = call.task === "monitor" && call.intervalMs === 0;
    const fault = this.#faults.find(
      ({ primitive, task, node, unless }) =>
        (unless === undefined || !call.parameters.split(" ").includes(unless)) &&
        concerns({ primitive, node }, call) &&
        ([ALL, call.task].includes(task) || (task === "probe" && isProbe)),
    );
    if (fault?.lasts === false) this.remove(fault);
    return fault?.how ?? null;
  }

  /** Returns the promotion score that the agent writes instead of `usual`. */
  scoreOf({ resource, node }: Place, usual: string): string | null {
    const key = [`${resource} ${node}`, `${resource} ${ALL}`].find((one) => this.#vetoes.has(one));
    return key === undefined ? usual : (this.#vetoes.get(key) ?? null);
  }
}

function concerns(fault: Pick<AgentFault, "primitive" | "node">, place: Place): boolean {
  return fault.primitive === primitiveOf(place.resource) && [ALL, place.node].includes(fault.node);
}
