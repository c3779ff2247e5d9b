/** Renders the verdict and the list of conditions. Pure. */
import {
  type Acceptance,
  type Condition,
  conditionTitle,
  isFault,
  recoveryRemark,
  verdictOf,
} from "@quorate/health";
import { plural, visibleLine, wrap } from "@quorate/terminal";

const NAMED_MAX = 2;

/** The first line of `quorate status` and of `quorate health`. */
export function verdictLine(conditions: readonly Condition[]): string {
  const titles = [...new Set(conditions.filter(isFault).map(conditionTitle))];
  const more = titles.length > NAMED_MAX ? ` and ${titles.length - NAMED_MAX} more` : "";
  const faults = titles.length === 0 ? "" : ` - ${titles.slice(0, NAMED_MAX).join(", ")}${more}`;
  const { length } = conditions.filter(({ accepted }) => accepted !== undefined);
  const accepted = length === 0 ? "" : ` (${plural(length, "accepted condition")})`;
  const remarks = recoveryRemark(conditions) + accepted;
  return visibleLine(`Health: ${verdictOf(conditions).toUpperCase()}${faults}${remarks}`);
}

/** `unused` are the acceptances that match no condition now. */
export function renderHealth(
  conditions: readonly Condition[],
  unused: readonly Acceptance[],
  { columns, moment }: { readonly columns: number; readonly moment: (atMs: number) => string },
): readonly string[] {
  const fold = (first: string, text: string): string[] =>
    wrap(visibleLine(text), { first, rest: " ".repeat(first.length), columns });
  const terms = ({ by, untilMs }: NonNullable<Condition["accepted"]>): string =>
    `by ${by}${untilMs === null ? "" : ` until ${moment(untilMs)}`}`;
  const blocks = conditions.flatMap((condition) => {
    const { severity, accepted, sinceMs, isFlapping, summary, detail, remedy, command } = condition;
    const head = [
      conditionTitle(condition),
      ...(sinceMs === null ? [] : [`since ${moment(sinceMs)}`]),
      ...(isFlapping ? ["comes and goes"] : []),
      ...(accepted ? [terms(accepted)] : []),
    ];
    return [
      "",
      ...fold(`${accepted ? "ACCEPTED" : severity.toUpperCase()} `, head.join(", ")),
      ...fold("  ", detail ?? summary),
      ...(remedy !== "" && detail === undefined ? fold("  Fix: ", remedy) : []),
      ...(remedy === "" && command !== null ? fold("  Run: ", command) : []),
    ];
  });
  const rest = unused.flatMap((one) =>
    fold("  ", `${one.kind} ${one.subject ?? "(all)"}, ${terms(one)}`),
  );
  const footer = rest.length === 0 ? [] : ["", "Accepted, but not present now:", ...rest];
  return [...fold("", verdictLine(conditions)), ...blocks, ...footer];
}
