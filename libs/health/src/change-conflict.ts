/** A disk or address that a change gives to two resources. */
export interface ChangeConflict {
  readonly message: string;
  /** False if a resource is disabled, or if only the machines can tell. */
  readonly isCertain: boolean;
}
