import { type Cib, type CibOperation, applyOperation } from "@quorate/cib";
import { QuorateError } from "@quorate/core";

/**
 * Applies a hypothetical change.
 * @throws QuorateError with one line for each problem
 */
export function changedCib(cib: Cib, operation: CibOperation): Cib {
  const result = applyOperation(cib, operation);
  if (result.ok) return result.value;
  const lines = result.error.issues.map(({ path, message }) => `${path}: ${message}`);
  throw new QuorateError(result.error.code, lines.join("\n"));
}
