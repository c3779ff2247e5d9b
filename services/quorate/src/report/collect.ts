/** Makes the parts of a report, one after the other. One that cannot be had costs only itself. */
import { setTimeout as sleep } from "node:timers/promises";
import { reasonOf } from "@quorate/core";

export interface ReportPart {
  /** Of its file. */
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
  /** Characters of a part that are kept, the last ones. */
  readonly lengthMax: number;
  /** For each part. */
  readonly timeoutMs: number;
}

export interface Collected {
  readonly files: readonly ReportFile[];
  /** What is missing or cut, in words. */
  readonly remarks: readonly string[];
}

export async function collect(options: CollectOptions): Promise<Collected> {
  const { parts, hide, onPart, lengthMax, timeoutMs } = options;
  const files: ReportFile[] = [];
  const remarks: string[] = [];
  for (const { name, make } of parts) {
    onPart(name);
    const over = new AbortController();
    try {
      const late = sleep(timeoutMs, null, { signal: over.signal });
      late.catch(() => {});
      const text = await Promise.race([make(), late]);
      if (text === null) throw new Error(`not ready within ${timeoutMs / 1_000} s`);
      // Before it is cut: half of a secret would stay
      const clean = hide(text);
      if (clean.length > lengthMax) remarks.push(`${name}: only its end, it was too long`);
      files.push({ name, text: lastLines(clean, lengthMax) });
    } catch (error) {
      remarks.push(`${name} is missing: ${hide(reasonOf(error))}`);
    } finally {
      over.abort();
    }
  }
  return { files, remarks };
}

function lastLines(text: string, lengthMax: number): string {
  if (text.length <= lengthMax) return text;
  const end = text.slice(-lengthMax);
  return end.slice(end.indexOf("\n") + 1);
}
