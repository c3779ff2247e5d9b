/**
 * Types for the parts of ssh2 that we use; the package ships none. Source: README.md of ssh2 2.0.
 */
declare module "ssh2" {
  import type { Duplex } from "node:stream";

  interface Additional {
    readonly remove?: readonly string[];
    readonly append: readonly string[];
  }
  export interface ConnectConfig {
    /** A connection to the server; it may still be connecting. */
    readonly sock: Duplex;
    readonly username: string;
    readonly password?: string;
    readonly privateKey?: string;
    readonly tryKeyboard: boolean;
    /** 0 means no limit. */
    readonly readyTimeout: number;
    readonly algorithms: {
      readonly kex: Additional;
      readonly serverHostKey: Additional;
      readonly cipher: Additional;
      readonly hmac: Additional;
    };
    /** Receives the raw host key. */
    readonly hostVerifier: (key: Buffer) => boolean;
  }
  type Answers = (answers: readonly string[]) => void;
  interface Client {
    connect(config: ConnectConfig): void;
    on(event: "handshake" | "ready", handler: () => void): this;
    on(event: "error", handler: (error: Error & { readonly level?: string }) => void): this;
    on(
      event: "keyboard-interactive",
      handler: (
        name: string,
        instructions: string,
        language: string,
        prompts: readonly unknown[],
        finish: Answers,
      ) => void,
    ): this;
    shell(done: (error: Error | undefined, stream: Duplex) => void): void;
    end(): void;
    destroy(): void;
  }
  const ssh2: { readonly Client: new () => Client };
  export default ssh2;
}
