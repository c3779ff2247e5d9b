/** Creates the cluster-wide recipients, and closes those that were changed or removed. */
import { type SharedSink, parseSharedSinks } from "@quorate/core";
import { usableSink } from "@quorate/setup";
import type { Recipient, SinkContext } from "./recipient.ts";
import { recipientsOf } from "./sink-kinds.ts";

export interface SinksDocument {
  readonly version: number;
  readonly text: string;
}

export class SharedRecipients {
  readonly #context: SinkContext;
  #version = 0;
  /** The recipients of each sink, by its serialised entry in the document. */
  #bySink = new Map<string, readonly Recipient[]>();
  #updated: Promise<unknown> = Promise.resolve();

  constructor(context: SinkContext) {
    this.#context = context;
  }

  /** Returns the recipients of the newest document that this method has been given. */
  async of(document: SinksDocument): Promise<readonly Recipient[]> {
    const update = (): Promise<void> => this.#update(document);
    await (this.#updated = this.#updated.then(update, update));
    return [...this.#bySink.values()].flat();
  }

  async close(): Promise<void> {
    await this.of({ version: Number.POSITIVE_INFINITY, text: "" });
  }

  async #update({ version, text }: SinksDocument): Promise<void> {
    if (version <= this.#version) return;
    const before = this.#bySink;
    const now = new Map<string, readonly Recipient[]>();
    for (const sink of parseSharedSinks(text) ?? []) {
      const key = JSON.stringify(sink);
      now.set(key, before.get(key) ?? (await this.#create(sink)));
    }
    [this.#bySink, this.#version] = [now, version];
    const gone = [...before].flatMap(([key, recipients]) => (now.has(key) ? [] : recipients));
    for (const { sink } of gone) await sink.close?.();
  }

  async #create(sink: SharedSink): Promise<readonly Recipient[]> {
    const usable = usableSink(sink);
    if (!usable.ok) {
      const reason = `this version cannot use the recipient ${usable.error}`;
      const route = { name: sink.settings.name, match: ["*"], severityMin: "warning" } as const;
      const deliver = async () => ({ kind: "misconfigured", reason }) as const;
      return [{ kind: "unknown", route, sink: { deliver } }];
    }
    const { config, secrets } = usable.value;
    const readSecret = async (path: string): Promise<string> => secrets.get(path) ?? "";
    return recipientsOf(config, { ...this.#context, readSecret });
  }
}
