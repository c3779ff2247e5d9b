/** Turns the output of a hook or helper into text that events and the API may show. */
import { open } from "node:fs/promises";
import { SECRET_MASK } from "@quorate/core";

const TAIL_BYTES = 4_096;

export function masked(text: string, secrets: readonly string[]): string {
  return secrets.reduce((shown, secret) => shown.replaceAll(secret, SECRET_MASK), text);
}

export function oneLine(text: string): string {
  return text.replaceAll(/\p{C}/gu, " ").trim();
}

export function lastLine(output: string): string {
  return oneLine(output.trim().split("\n").at(-1)!);
}

/** Returns the end of a file, or an empty string if there is no such file. */
export async function tailOf(path: string): Promise<string> {
  const file = await open(path).catch(() => null);
  if (file === null) return "";
  try {
    const position = Math.max(0, (await file.stat()).size - TAIL_BYTES);
    const { buffer, bytesRead } = await file.read(Buffer.alloc(TAIL_BYTES), { position });
    return buffer.toString("utf8", 0, bytesRead);
  } finally {
    await file.close();
  }
}
