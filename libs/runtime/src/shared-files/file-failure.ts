/** A reason, for the user, why a file cannot be read or written. It never has the file's content. */
export class FileFailure extends Error {}

/** Returns null if the operation fails with one of these codes. */
export function nullOn<T>(codes: readonly string[], operation: () => T): T | null {
  try {
    return operation();
  } catch (error) {
    if (codes.includes((error as NodeJS.ErrnoException).code ?? "")) return null;
    throw error;
  }
}
