/** The error for an input file that is too large or is not text. */

/** Has a `code` like the system errors that reading can also throw. */
export interface BadInput extends Error {
  readonly code: "EFBIG" | "EILSEQ";
  /** The 1-based line of the fault, or null if the fault concerns the whole file. */
  readonly line: number | null;
  /** Returns the text with U+FFFD for invalid bytes. A function, so that no logger prints it. */
  readonly replacedText?: () => string;
}

/** `message` continues a sentence whose subject is the file or line. It never quotes the file. */
export function badInput(
  code: BadInput["code"],
  message: string,
  where: Pick<BadInput, "line" | "replacedText"> = { line: null },
): BadInput {
  return Object.assign(new Error(message), { code, ...where });
}

export function isBadInput(error: unknown): error is BadInput {
  const { code, line } = (error ?? {}) as Partial<BadInput>;
  return (code === "EFBIG" || code === "EILSEQ") && line !== undefined;
}

/** Formats the error as `FILE:LINE: message`. */
export function badInputText(file: string, { line, message }: BadInput): string {
  return `${file}${line === null ? "" : `:${line}`}: ${message}`;
}
