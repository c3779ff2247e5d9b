/** The options that main.ts passes to the process inside the namespaces. */
export interface NotifyChaosOptions {
  readonly seed: number;
  /** How long events are raised and faults are injected. */
  readonly ms: number;
  readonly events: number;
  readonly logLevel: string;
  /** The path of the Exim binary. */
  readonly exim: string;
}
