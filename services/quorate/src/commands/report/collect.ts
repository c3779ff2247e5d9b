/** Collects the parts of a report one by one. A part that fails does not affect the others. */
import { reasonOf } from "@quorate/core";
import { withTimeout } from "@quorate/cli";

export interface ReportPart {
  /** The file name in the archive. */
  readonly name: string;
  readonly make: () => Promise<string>;
}

export interface ReportFile {
  readonly name: string;
  readonly text: string;
}

export interface CollectOptions {
  readonly parts: readonly ReportPart[];
  readonly hide: (text: string) => string;
  readonly onPart: (name: string) => void;
  /** The maximum number of characters per part. A longer part is truncated from the start. */
  readonly lengthMax: number;
  /** The timeout per part. */
  readonly timeoutMs: number;
}

export interface Collected {
  readonly files: readonly ReportFile[];
  /** Notes on the parts that are missing or truncated. */
  readonly remarks: readonly string[];
}

export async function collect(options: CollectOptions): Promise<Collected> {
  const { parts, hide, onPart, lengthMax, timeoutMs } = options;
  const files: ReportFile[] = [];
  const remarks: string[] = [];
  for (const { name, make } of parts) {
    onPart(name);
    try {
      const text = await withTimeout(timeoutMs, make());
      if (text === null) throw new Error(`timed out after ${timeoutMs / 1_000} s`);
      // Mask secrets before truncating, because a secret that is cut in half would no longer be
      // recognized
      const clean = hide(text);
      if (clean.length > lengthMax)
        remarks.push(`${name} was too long, so only its end is included`);
      files.push({ name, text: lastLines(clean, lengthMax) });
    } catch (error) {
      remarks.push(`${name} is missing: ${hide(reasonOf(error))}`);
    }
  }
  return { files, remarks };
}

function lastLines(text: string, lengthMax: number): string {
  if (text.length <= lengthMax) return text;
  const end = text.slice(-lengthMax);
  return end.slice(end.indexOf("\n") + 1);
}
