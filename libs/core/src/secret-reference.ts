/**
 * A parameter `secret:NAME` stands for the first line of a file on the node that uses it. This
 * keeps the value out of the CIB. `readNamedSecret` in @quorate/runtime reads the file.
 */

const NAME = /^[A-Za-z0-9][\w.-]{0,63}$/;

/** Returns the name of the secret that a value refers to, or null if the value is literal. */
export function secretNameIn(value: string): string | null {
  return /^secret:(.*)$/s.exec(value)?.[1] ?? null;
}

/** True for a plain file name, which cannot lead out of the directories of the secrets. */
export function isValidSecretName(name: string): boolean {
  return NAME.test(name);
}
