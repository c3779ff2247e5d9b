/** Configuration of the program sink, which runs a user-supplied program. */
import { z } from "zod";
import { integer, list, text, word } from "../value-schemas.ts";
import { type CommonSinkConfig, type SinkKind, commonKeys, kindKey } from "./common.ts";

const PROGRAM_STYLES = ["json", "pacemaker", "fs-instance-alarm"] as const;
export type ProgramStyle = (typeof PROGRAM_STYLES)[number];

export interface ProgramSinkConfig extends CommonSinkConfig {
  readonly kind: "program";
  /** The program's absolute path, followed by the arguments that it gets on every run. */
  readonly command: readonly string[];
  /** How the event is passed to the program. */
  readonly style: ProgramStyle;
  /** For the style `pacemaker` only: the value of CRM_alert_recipient. */
  readonly recipient?: string | undefined;
  /** Timeout per run. Defaults to `notifier.timeoutMs`. */
  readonly timeoutMs?: number | undefined;
}

export const programKind: SinkKind<ProgramSinkConfig> = {
  schema: z.strictObject({
    kind: kindKey("program"),
    ...commonKeys,
    command: list("words, starting with the path of the program", /^[^\0]*$/, 1),
    style: word(PROGRAM_STYLES).default("json"),
    recipient: text("text", /^[^\0]*$/).optional(),
    timeoutMs: integer(100, 600_000).optional(),
  }),
  files: () => [],
  flaws({ command: [program = ""], style, recipient }) {
    const isPath = program.startsWith("/");
    const aboutPath = `expected the absolute path of a program first, got ${JSON.stringify(program)}`;
    const isUnused = recipient !== undefined && style !== "pacemaker";
    return [
      ...(isPath ? [] : [{ path: ["command"], message: aboutPath }]),
      ...(isUnused ? [{ path: ["recipient"], message: "is for style: pacemaker only" }] : []),
    ];
  },
};
