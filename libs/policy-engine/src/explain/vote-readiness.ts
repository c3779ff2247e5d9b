/** Says whether the survivors of a loss would have quorum. Pure. */
import type { NodeName } from "@quorate/core";
import type { Votes } from "./readiness-input.ts";
import { type Blocker, namesText } from "./readiness-report.ts";

export function quorumBlockers(
  lost: readonly NodeName[],
  votes: Votes,
  atMs: number,
): readonly Blocker[] {
  const { voters, present, mayContinueAlone, twoNodeGaps } = votes;
  const left = present.filter((voter) => !lost.includes(voter)).length;
  if (2 * left > voters.length) return [];
  const head = { kind: "quorum", evidence: { level: "simulated", atMs } } as const;
  if (twoNodeGaps.length > 0 && left === 1) {
    return twoNodeGaps.map(({ kind, text: cause, remedy }) => {
      return { ...head, source: kind === "mode-off" ? "votes" : "configuration", cause, remedy };
    });
  }
  if (mayContinueAlone && lost.length < 2) return [];
  const cause = `only ${left} of ${voters.length} votes would be left, which is no quorum`;
  return [{ ...head, source: "votes", cause, remedy: voteRemedy(lost, votes) }];
}

function voteRemedy(lost: readonly NodeName[], { voters, present, witnesses = [] }: Votes): string {
  const outside = voters.filter((voter) => !lost.includes(voter));
  const absent = outside.filter((voter) => !present.includes(voter));
  const isMajority = (votes: number): boolean => 2 * votes > voters.length;
  if (absent.length > 0 && isMajority(outside.length)) return `Bring back ${namesText(absent)}`;
  if (lost.length < 2) return "Bring back or add another node: see `quorate status`";
  const witness = witnesses.find((name) => lost.includes(name));
  if (witness !== undefined && isMajority(outside.length + 1))
    return `Move the witness ${witness} to a third location`;
  if (2 * outside.length === voters.length)
    return "Add a witness in a third location: see `quorate join --help`";
  return "Spread the nodes and their power so that more than half of the votes remain";
}
