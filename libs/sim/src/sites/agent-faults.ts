/** The failures and vetoes that a script has ordered for the site's agents. */
import { type Call, primitiveOf } from "./judge/call.ts";

/**
 * An exit code, a call that never ends, or a `migrate_to` that fails after its work is done.
 * site-agents.ts keeps the codes truthful.
 */
export type Spoiling = number | "hang" | "late";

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

export class AgentFaults {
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
  missingFile({ resource, node }: Pick<Call, "resource" | "node">): number | null {
    return this.#missingFiles.get(`${primitiveOf(resource)} ${node}`) ?? null;
  }

  add(fault: AgentFault): void {
    this.#faults = [fault, ...this.#faults];
  }

  veto(primitive: string, node: string, score: string | null): void {
    this.#vetoes.set(`${primitive} ${node}`, score);
  }

  repair(): void {
    this.#faults = [];
    this.#vetoes.clear();
    this.#missingFiles.clear();
  }

  /** Returns how the call fails, or null. Uses up a fault that does not last. */
  take(call: Call): Spoiling | null {
    const isProbe = call.task === "monitor" && call.intervalMs === 0;
    const fault = this.#faults.find(
      ({ primitive, task, node, unless }) =>
        (unless === undefined || !call.parameters.split(" ").includes(unless)) &&
        primitive === primitiveOf(call.resource) &&
        [ALL, call.node].includes(node) &&
        ([ALL, call.task].includes(task) || (task === "probe" && isProbe)),
    );
    if (fault?.lasts === false) this.#faults = this.#faults.filter((one) => one !== fault);
    return fault?.how ?? null;
  }

  /** Returns the promotion score that the agent writes instead of `usual`. */
  scoreOf({ resource, node }: Pick<Call, "resource" | "node">, usual: string): string | null {
    const key = [`${resource} ${node}`, `${resource} ${ALL}`].find((one) => this.#vetoes.has(one));
    return key === undefined ? usual : (this.#vetoes.get(key) ?? null);
  }
}
