/** Configuration of the module sink, which calls a user-supplied ES module. */
import { z } from "zod";
import { integer, path, text } from "../value-schemas.ts";
import { type CommonSinkConfig, type SinkKind, commonKeys, kindKey } from "./common.ts";

export interface ModuleSinkConfig extends CommonSinkConfig {
  readonly kind: "module";
  readonly file: string;
  /** Settings that are passed to the module unchanged. */
  readonly settings: Readonly<Record<string, string>>;
  /** Timeout per event. Defaults to `notifier.timeoutMs`. */
  readonly timeoutMs?: number | undefined;
}

export const moduleKind: SinkKind<ModuleSinkConfig> = {
  schema: z.strictObject({
    kind: kindKey("module"),
    ...commonKeys,
    file: path(),
    settings: z.record(z.string(), text("text", /^/)).default({}),
    timeoutMs: integer(100, 600_000).optional(),
  }),
  files: ({ file }) => [{ path: ["file"], file, kind: "text" }],
  flaws: () => [],
};
