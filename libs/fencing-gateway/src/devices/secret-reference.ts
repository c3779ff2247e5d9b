/** A parameter `secret:NAME` stands for the first line of a file on the node that fences. */
export const SECRETS_DIRECTORY = "/etc/quorate/secrets";

/** Returns the name of that file, or null if the value is literal. */
export function secretNameIn(value: string): string | null {
  return /^secret:(.*)$/s.exec(value)?.[1] ?? null;
}
