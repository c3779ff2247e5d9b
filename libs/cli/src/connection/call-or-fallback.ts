import { isQuorateError } from "@quorate/core";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";

/**
 * Lets the node do a piece of work. The command does it itself, with the basic calls, if the node
 * is too busy, if the user may read only a part of the CIB, or if `CIB_file` replaces the cluster.
 * The node checks the user's rights either way.
 */
export async function callOrFallback<T>(
  call: () => Promise<T>,
  fallback: () => Promise<T>,
): Promise<T> {
  try {
    return await call();
  } catch (error) {
    const isRefused =
      isQuorateError(error) && ["QUORATE_FORBIDDEN", "QUORATE_OVERLOADED"].includes(error.code);
    const isFile = error instanceof CommandFailure && error.exit === EXIT.unavailable;
    if (isRefused || isFile) return fallback();
    throw error;
  }
}
