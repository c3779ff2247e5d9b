/** This node's copies of the shared files. Every access first checks the refusals. */
import type { Cib } from "@quorate/cib";
import { type Result, err, ok } from "@quorate/core";
import {
  type Comparison,
  NO_FILE,
  type SharedFile,
  contentRefusal,
  pathRefusal,
  protectedPaths,
} from "@quorate/policy-engine";
import { FileAccess, type FoundFile, type WantedFile } from "@quorate/runtime";

export interface LocalFilesParts {
  readonly cib: () => Cib;
  /** The files and directories that this node's configuration names. */
  readonly ownPaths: () => readonly string[];
}

export const RELIES_ON_DIRECTORY =
  "only its directory protects it, and a node would create that with mode 0755";

export class LocalFiles {
  readonly #parts: LocalFilesParts;
  readonly #access = new FileAccess();

  constructor(parts: LocalFilesParts) {
    this.#parts = parts;
  }

  /** Returns the path without links, unless it is refused as it is written or as it resolves. */
  async locate(path: string): Promise<Result<string, string>> {
    const named = protectedPaths(this.#parts.cib(), this.#parts.ownPaths());
    const refusal = pathRefusal(path, named);
    if (refusal !== null) return err(refusal);
    const others = named.map((one) => one.path);
    const real = await this.#access.perform(path, "locate", { path, others });
    if (!real.ok) return real;
    const resolved = named.map((one, index) => ({ ...one, path: real.value.others[index]! }));
    const why = pathRefusal(real.value.path, [...named, ...resolved]);
    if (why === null) return ok(real.value.path);
    return err(real.value.path === path ? why : `it leads to ${real.value.path}, and ${why}`);
  }

  async read(path: string): Promise<Result<FoundFile | null, string>> {
    const real = await this.locate(path);
    return real.ok ? this.#access.perform(path, "read", real.value) : real;
  }

  /** Returns why the file could not be written here, or null. */
  async whyUnwritable(file: WantedFile): Promise<string | null> {
    const wanted = await this.#admit(file);
    if (!wanted.ok) return wanted.error;
    const result = await this.#access.perform(file.path, "check", wanted.value);
    if (!result.ok) return result.error;
    const isExposed = file.makesDirectory && result.value.reliesOnDirectory;
    return isExposed ? `${RELIES_ON_DIRECTORY}. Use --mode 0600` : null;
  }

  /** Returns null if this node is not meant to have the file. */
  async compare(file: SharedFile): Promise<Result<Comparison | null, string>> {
    if (file.onlyWith) {
      const isMeant = await this.#access.perform(file.path, "exists", file.onlyWith);
      if (!isMeant.ok) return isMeant;
      if (!isMeant.value) return ok(null);
    }
    const wanted = await this.#admit(file);
    if (!wanted.ok) return wanted;
    const result = await this.#access.perform(file.path, "compare", wanted.value);
    return result.ok ? ok({ ...result.value, found: result.value.found ?? NO_FILE }) : result;
  }

  async replace(file: SharedFile, found: string): Promise<Result<boolean, string>> {
    const wanted = await this.#admit(file);
    if (!wanted.ok) return wanted;
    const change = { file: wanted.value, found: found === NO_FILE ? null : found };
    return this.#access.perform(file.path, "replace", change);
  }

  close(): Promise<void> {
    return this.#access.close();
  }

  async #admit(file: WantedFile): Promise<Result<WantedFile, string>> {
    const refusal = contentRefusal(file);
    if (refusal !== null) return err(refusal);
    const real = await this.locate(file.path);
    return real.ok ? ok({ ...file, path: real.value }) : real;
  }
}
