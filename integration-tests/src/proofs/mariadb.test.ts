/** Runs the pure rules of deploy/ocf/lib/mariadb in all short histories of three servers. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { beforeAll, expect, test } from "vitest";
import { explore, firstFault, mutated, rulesOf } from "./explore.ts";
import { MARIADB_MODEL } from "./mariadb-model.ts";

const DEPTH = Number(process.env["QUORATE_TEST_DEPTH"] ?? 3);
const SOURCE = ["gtid", "proof", "report"]
  .map((name) => readFileSync(join(installation.root, `deploy/ocf/lib/mariadb/${name}.pl`), "utf8"))
  .join("");
const ELECT = String.raw`
while (my $line = <STDIN>) {
    my ($record, @servers) = map { +{ /(\w+)=(\S*)/g } } split /\|/, $line;
    my %own = map {
        my $status = { %$_, applied => history_of(@$_{qw(logged replayed)}) };
        $_->{node} => compose_report($_->{node}, $record, $status, $_, received => $_->{received});
    } @servers;
    my %reports = map { $_ => $own{$_}{report} } keys %own;
    my @complete = grep { is_complete($_, $record, \%reports, [qw(n1 n2 n3)]) } keys %own;
    print join(' ', grep { !$own{$_}{is_applying} } @complete), "\n";
}`;
const rules = (source) => rulesOf("perl", ["-e", source + ELECT]);

const STEPS = {
  "it has the floor": ["return 0 if !contains($has, $record->{floor});", ""],
  "all standbys report": ["!(grep { !defined } @bounds) && ", ""],
  "it has what they confirmed": [" && contains($has, @bounds);", ";"],
  "the standbys are enough": ["return 1 if @bounds &&", "return 1 if 0 &&"],
  "the last primary is enough": ["return defined $primary->{bound}", "return 0"],
  "it has what that primary has": ["&& contains($has, $primary->{bound})", ""],
  "a primary that was rolled back is no witness": [
    "&& contains($primary->{has}, $record->{floor}, @bounds)",
    "",
  ],
  "a restored primary is no witness": ["$state->{elected} >= $record->{generation}", "1"],
  "a restored replica is no witness": [
    "return undef if !defined $state->{source};",
    "return '' if !defined $state->{source};",
  ],
  "only the last primary's commits count": [
    "return '' if $state->{source} ne $record->{primary};",
    "",
  ],
  "it has applied its backlog": ["is_applying => $has_backlog && !$fault", "is_applying => 0"],
  "errant transactions are no progress": [
    "my $applied = progress_of($node, $status, $state);",
    "my $applied = $status->{applied};",
  ],
  "a former primary's earlier transactions still count": [
    "%is_errant ? $state->{legitimate} : (),",
    "",
  ],
  "a history tells two branches apart": ["$_->[1] eq '*' || $_->[1] eq $server", "1"],
};

let exploration;
beforeAll(() => {
  exploration = explore(MARIADB_MODEL, rules(SOURCE), DEPTH);
});

test("a promoted server has every acknowledged commit, and a proof leads to a promotion", () => {
  const { states, demands, faults } = exploration;
  process.stdout.write(`MariaDB: ${states} states, ${demands.size} different elections\n`);
  expect(faults.slice(0, 10)).toEqual([]);
});

test.each(Object.entries(STEPS))("fails without the step: %s", (_, change) => {
  expect(exploration.faults).toHaveLength(0);
  expect(firstFault(exploration, rules(mutated(SOURCE, change)))).not.toBeNull();
});
