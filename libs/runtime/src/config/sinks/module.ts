/** `kind: module`: an ES module of the user. */
import { z } from "zod";
import { integer, path, text } from "../config-leaves.ts";
import { type CommonSinkConfig, type SinkKind, commonKeys, kindKey } from "./common.ts";

export interface ModuleSinkConfig extends CommonSinkConfig {
  readonly kind: "module";
  readonly file: string;
  /** The module gets them as they are. */
  readonly settings: Readonly<Record<string, string>>;
  /** Of one event. If absent, that of all recipients. */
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
