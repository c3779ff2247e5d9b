/** Ends a run: an invariant does not hold. */
export class Violation extends Error {
  override readonly name = "Violation";
}
