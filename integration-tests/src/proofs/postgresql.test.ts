/** Runs deploy/ocf/lib/postgresql/proof.sh in all short histories of three servers. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { beforeAll, expect, test } from "vitest";
import { explore, firstFault, mutated, rulesOf } from "./explore.ts";
import { POSTGRESQL_MODEL } from "./postgresql-model.ts";

const DEPTH = Number(process.env["QUORATE_TEST_DEPTH"] ?? 3);
const SOURCE = readFileSync(join(installation.root, "deploy/ocf/lib/postgresql/proof.sh"), "utf8");
const ELECT = String.raw`
set -u; LC_ALL=C; declare -A record reports
system=1 members='n1 n2 n3' names='n1 n2 n3' claimants=
while IFS= read -r line; do
  IFS='|'; parts=($line); IFS=' '; set -- ${"${parts[0]}"}; unset 'parts[0]'
  record=([generation]=$1 [primary]=$2 [standbys]=$3 [acks]=$4 [base]=$5 [floor]=$6 [branch]=${"${7:-}"})
  acks=$4 reports=() running= elected=
  for facts in "${"${parts[@]}"}"; do
    set -- $facts
    node=$1 position=$3 branch=${"${!#}"} branches=" ${"${*:4}"} " running+=" $1"
    describe_copy $2
    reports[$node]=$own_report
  done
  for node in $running; do
    find_obstacle
    [[ -n $obstacle ]] || elected+=" $node"
  done
  echo "$elected"
done`;
const rules = (source) => rulesOf("bash", ["-c", source + ELECT]);

const STEPS = {
  "some witness has each commit": [
    'done\n  add_missing_witnesses "${record[primary]}" "${record[standbys]}" "${record[acks]}" "$witnesses"',
    "done",
  ],
  "the last primary is enough": [' || contains "$4" "$1"; then return', "; then return"],
  "fewer standbys may be absent than a commit needs": ["+ 1 >= $3", "+ 1 > $3"],
  "so many may be absent": [" && ((${#spaces} + 1 >= $3))", ""],
  "no report is ahead": ['then ahead+=" $name"', "then :"],
  "the rank comes before the position": ["if (($1 != $4)); then", "if false; then"],
  "it has the earlier commits": ["record[acks] > 0 && ${own%% *} < BASE", "0"],
  "the base counts from the floor": ["position >= record[floor] ? BASE : BEHIND", "BASE"],
  "a restored copy is no witness": ["$1 == replaced", "$1 == nothing"],
  "a copy with stray WAL is no candidate": ["$1 == stray", "$1 == nothing"],
  "a promotion by hand must have all commits": ['then strays+=("$name")', "then :"],
  "one that has them keeps its own": ['if ! is_fork_complete "${forks[$name]}"', "if true"],
  "a stray counts up to its fork": ["do places[$name]=${forks[$name]}", "do :"],
  "a standby may have followed a stray": ['    missing+=" $left"\n', ""],
  "the tag stands for a branch that is not recorded yet": [
    "then current=${BASH_REMATCH[1]}",
    "then :",
  ],
};

let exploration;
beforeAll(() => {
  exploration = explore(POSTGRESQL_MODEL, rules(SOURCE), DEPTH);
});

test("a promoted server has every acknowledged commit, and a proof leads to a promotion", () => {
  const { states, demands, faults } = exploration;
  process.stdout.write(`PostgreSQL: ${states} states, ${demands.size} different elections\n`);
  expect(faults.slice(0, 10)).toEqual([]);
});

test.each(Object.entries(STEPS))("fails without the step: %s", (_, change) => {
  expect(exploration.faults).toHaveLength(0);
  expect(firstFault(exploration, rules(mutated(SOURCE, change)))).not.toBeNull();
});
