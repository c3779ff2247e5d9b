/** Thrown when an invariant is violated. Ends the run. */
export class Violation extends Error {
  override readonly name = "Violation";
}
