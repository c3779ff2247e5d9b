/** What the check and the steps of one `quorate takeover` command share: nodes, output, waiting. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Cib, secretValues } from "@quorate/cib";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import { type Journal, newestJournal } from "@quorate/setup";
import { secretHider } from "../report/hide-secrets.ts";
import { NodeFailure, type NodeSession, openSession } from "./node-session.ts";
import type { NodeState } from "./node/node-calls.ts";

export interface HandoverOptions {
  /** The command that runs a command on another node. */
  readonly ssh: string;
  /** The limit of each wait for a cluster, in seconds. */
  readonly timeout: number;
  readonly address?: readonly string[];
  readonly isJson: boolean;
}

/** The reason why a wait is not over. */
export class NotYet extends Error {}

const SERVE = ["takeover", "serve"];
const POLL_MS = 500;
const PROGRESS_MS = 10_000;
/** A name that no SSH client reads as an option. */
const HOST_NAME = /^\w[\w.-]*$/;

export class Handover {
  readonly options: HandoverOptions;
  /** The session with this machine. It has the machine's node name only in `nodes`. */
  readonly local: NodeSession;
  /** Empty until `connect` is called. */
  nodes: readonly NodeSession[] = [];
  readonly #cli: Cli;
  readonly #secrets = new Set<string>();
  readonly #progress: NodeJS.Timeout;
  #activity = "connecting to the nodes";
  #sinceMs = performance.now();

  constructor(cli: Cli, options: HandoverOptions) {
    this.#cli = cli;
    this.options = options;
    const self = [process.execPath, ...process.execArgv, process.argv[1] ?? "", ...SERVE];
    this.local = openSession("this machine", self, cli.environment.env);
    this.#progress = setInterval(() => {
      const seconds = Math.round((performance.now() - this.#sinceMs) / 1_000);
      if (seconds * 1_000 < PROGRESS_MS) return;
      cli.environment.writeError(`      ${seconds} s: ${this.hide(this.#activity)}\n`);
    }, PROGRESS_MS).unref();
  }

  /** Connects to all nodes. Returns the newest journal that any of them has. */
  async connect(names: readonly string[]): Promise<Journal | null> {
    const odd = names.find((name) => !HOST_NAME.test(name));
    if (odd !== undefined) throw new CommandFailure(EXIT.badData, `"${odd}" is not a host name`);
    const own = await this.local.call("ownName", names);
    const ssh = this.options.ssh.trim().split(/\s+/);
    const { env } = this.#cli.environment;
    this.nodes = names.map((name) =>
      name === own
        ? { ...this.local, name }
        : openSession(name, [...ssh, name, "quorate", ...SERVE], env),
    );
    const states = await this.states().catch((error: unknown) => {
      if (!(error instanceof CommandFailure) || error instanceof NodeFailure) throw error;
      const advice =
        "Every node must be up, and `ssh NODE quorate --version` must need no password";
      throw new CommandFailure(error.exit, `${error.message}\n${advice}`);
    });
    if (new Set(states.map(({ version }) => version)).size > 1) {
      const all = states.map(({ name, version }) => `${name} ${version}`).join(", ");
      throw new CommandFailure(
        EXIT.unavailable,
        `install one version of Quorate everywhere: ${all}`,
      );
    }
    return newestJournal(await this.onAll((node) => node.call("readJournal")));
  }

  /** Lets every node finish before it reports a failure, so that no call is left in progress. */
  async onAll<T>(work: (node: NodeSession) => Promise<T>): Promise<readonly T[]> {
    const results = await Promise.allSettled(this.nodes.map(work));
    return results.map((result) => {
      if (result.status === "rejected") throw result.reason;
      return result.value;
    });
  }

  states(): Promise<readonly (NodeState & { readonly name: string })[]> {
    return this.onAll(async (node) => ({ name: node.name, ...(await node.call("state")) }));
  }

  async bootIds(): Promise<Readonly<Record<string, string>>> {
    return Object.fromEntries((await this.states()).map(({ name, bootId }) => [name, bootId]));
  }

  /** Writes the journal to the disks of all nodes. */
  async store(journal: Journal): Promise<Journal> {
    const next = { ...journal, revision: journal.revision + 1 };
    await this.onAll((node) => node.call("writeJournal", { node: node.name, journal: next }));
    return next;
  }

  /** Repeats `attempt` while it throws `NotYet` or `NodeFailure`, at most for `--timeout`. */
  async until<T>(attempt: () => Promise<T>): Promise<T> {
    const { timeout } = this.options;
    const endMs = performance.now() + timeout * 1_000;
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        if (!(error instanceof NotYet || error instanceof NodeFailure)) throw error;
        this.#activity = error.message;
      }
      if (performance.now() > endMs) {
        throw new CommandFailure(EXIT.timeout, `after ${timeout} s, ${this.#activity}`);
      }
      await sleep(POLL_MS);
    }
  }

  /** Prints a line of progress. With JSON output it goes to standard error. */
  say(line: string): void {
    this.begin("still working");
    if (this.options.isJson) this.#cli.environment.writeError(`${this.hide(line)}\n`);
    else this.#cli.printText(this.hide(line));
  }

  /** Names the work that the periodic progress line reports. */
  begin(activity: string): void {
    this.#activity = activity;
    this.#sinceMs = performance.now();
  }

  /** From now on, `hide` masks the secrets of this CIB. */
  learnSecrets({ root }: Cib): void {
    for (const secret of secretValues(root)) this.#secrets.add(secret);
  }

  hide(text: string): string {
    return secretHider([...this.#secrets])(text);
  }

  nowMs(): number {
    return this.#cli.environment.wallMs();
  }

  close(): void {
    clearInterval(this.#progress);
    for (const session of [this.local, ...this.nodes]) session.close();
  }
}
