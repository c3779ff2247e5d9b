import { isQuorateError, isUnknownCall } from "@quorate/core";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";

/**
 * Makes a call that exists since version 0.4.0. The command does the work itself, with the older
 * calls, if the node is older or too busy, if the user may read only a part of the CIB, or if
 * `CIB_file` replaces the cluster. The node checks the user's rights either way.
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
    if (isUnknownCall(error) || isRefused || isFile) return fallback();
    throw error;
  }
}
