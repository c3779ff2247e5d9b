/** Reads from the operation history how the migratable resources of a move have fared. Pure. */
import { type Cib, type XmlElement, effectiveMeta, parseBoolean } from "@quorate/cib";
import { resourceHistory } from "@quorate/replica";
import { type Decision, readState } from "@quorate/scheduler";
import { visibleLine } from "@quorate/terminal";

export interface MigrationOutcome {
  readonly guest: string;
  /** The failed migration with the agent's reason, or null if none has failed. */
  readonly failure: string | null;
  /** The same for a `migrate_to` that had failed before the move. */
  readonly earlierFailure: string | null;
  readonly wasRestarted: boolean;
  /** A sentence that says where the guest runs, and whether it was restarted. */
  readonly location: string;
}

type Entry = XmlElement["attributes"];

const OP_STATUS_TIMEOUT = "2";

export function allowsMigration(cib: Cib, primitive: string): boolean {
  return parseBoolean(effectiveMeta(cib, primitive, "allow-migrate") ?? "") === true;
}

/** Returns the migratable resources that the plan moves, even if it has to restart them. */
export function movedGuests(cib: Cib, actions: Decision["actions"]): readonly string[] {
  return actions.flatMap(({ task, resource }) =>
    task === "Migrate" || (task === "Move" && allowsMigration(cib, resource)) ? resource : [],
  );
}

/** `before` is the CIB on which the move was planned. */
export function migrationOutcomes(
  guests: readonly string[],
  { before, after, nowMs }: { readonly before: Cib; readonly after: Cib; readonly nowMs: number },
): readonly MigrationOutcome[] {
  if (guests.length === 0) return [];
  const { nodes, resources } = readState(after, nowMs);
  return guests.map((guest) => {
    const entriesOf = (cib: Cib): readonly Entry[] =>
      nodes
        .flatMap(({ name }) => resourceHistory(cib, name, guest)?.children ?? [])
        .map(({ attributes }) => attributes);
    const known = new Set(entriesOf(before).map((one) => one["transition-key"]));
    const entries = entriesOf(after).filter((one) => !known.has(one["transition-key"]));
    const failed = entries.find(isFailedMigration);
    const earlier = entriesOf(before).find(
      (one) => isFailedMigration(one) && one["operation"] === "migrate_to",
    );
    const wasRestarted = entries.some(({ operation }) => operation === "start");
    const { runningOn = [], failed: isFailed } = resources.find(({ id }) => id === guest) ?? {};
    const places = runningOn.join(", ");
    let location = `${guest} runs on ${places}, and was not restarted`;
    if (places === "") location = `${guest} is NOT running`;
    else if (isFailed || runningOn.length > 1)
      location = `${guest} is in an unknown state on ${places}`;
    else if (wasRestarted) location = `${guest} was RESTARTED on ${places} instead of migrating`;
    return {
      guest,
      failure: failed ? failureText(guest, failed) : null,
      earlierFailure: earlier ? failureText(guest, earlier) : null,
      wasRestarted,
      location,
    };
  });
}

/** Returns the error message of a move, or null if no migration has failed. */
export function failedMigrationsText(outcomes: readonly MigrationOutcome[]): string | null {
  const lines = outcomes
    .filter(({ failure }) => failure !== null)
    .flatMap(({ guest, failure, location }) => [
      failure,
      `${location}.`,
      `For the agent's output: quorate resource log ${guest}`,
      `After fixing the cause: quorate resource cleanup ${guest}`,
    ]);
  return lines.length === 0 ? null : lines.join("\n");
}

/** Returns the error message of a move that the cluster does not attempt yet. */
export function pausedMigrationsText(outcomes: readonly MigrationOutcome[]): string | null {
  return failedMigrationsText(
    outcomes.map((one) => ({
      ...one,
      failure:
        one.earlierFailure && `the cluster does not try again yet, because ${one.earlierFailure}`,
    })),
  );
}

function isFailedMigration({ id = "", migrate_target: target }: Entry): boolean {
  return target !== undefined && id.endsWith("_last_failure_0");
}

function failureText(guest: string, entry: Entry): string {
  const { operation, migrate_source: source, migrate_target: target } = entry;
  const result =
    entry["op-status"] === OP_STATUS_TIMEOUT ? "timed out" : `exited with ${entry["rc-code"]}`;
  const reason = visibleLine(entry["exit-reason"] || `${operation} ${result}`);
  return `the migration of ${guest} from ${source} to ${target} failed: ${reason}`;
}
