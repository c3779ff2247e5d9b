/**
 * The decision table that says whether a node belongs in the view, and therefore which nodes get
 * fenced. Exactly one row matches any combination of facts, so the order of the rows does not
 * matter. A fact that a row omits may have any value. view-policy.ts collects the facts and applies
 * the row's rule.
 */

export const FACTS = {
  /**
   * The node's role. `witness`: the node only votes, and was never in the view. `stopped`: the node
   * has completed a planned shutdown.
   */
  role: ["ordinary", "witness", "stopped"],
  /**
   * The status of the boot that the node's heartbeats come from.
   * - `none`: no heartbeat yet, and nothing else shows that the node is up.
   * - `vouched`: no heartbeat yet, but the node is in the view and other nodes have seen it.
   * - `unverified`: after `quorate recover`, the sender may be another machine with the same name.
   * - `fenceIntent`: the log holds a fence intent for this boot.
   * - `contradicted`: this boot was fenced successfully, but still sends heartbeats.
   * - `left`: this boot has left the cluster on request.
   * - `live`: any other boot.
   */
  boot: ["none", "vouched", "unverified", "fenceIntent", "contradicted", "left", "live"],
  /**
   * The node's entry in the committed view. `expected` means that the node has no entry, although
   * its node record still says "member".
   */
  view: ["sameBoot", "otherBoot", "expected", "absent"],
  /**
   * The first of these that applies: a majority suspects the node (`suspected`), its executor did
   * not answer the DC (`noAnswer`), its membership service is shutting down (`leaving`), or its
   * executor reports no progress (`hung`).
   */
  health: ["suspected", "noAnswer", "leaving", "hung", "ok"],
} as const;

export type NodeFacts = { readonly [Fact in keyof typeof FACTS]: (typeof FACTS)[Fact][number] };

/**
 * What the DC does with a node.
 * - `keep`: the node stays in the view.
 * - `ignore`: the node stays outside the view.
 * - `admitIfReady`: the node joins once its executor is ready for commands.
 * - `awaitStart`: the node is lost unless it is seen within the initial dead time.
 * - `awaitPause`: the node is lost after `pause-tolerance`, or when its fence device reports "off".
 * - `left…`: the node leaves the view without fencing.
 * - `lost…`: the node leaves the view at once, and the scheduler then plans its fencing.
 */
export type ViewRule =
  | "keep"
  | "ignore"
  | "admitIfReady"
  | "awaitStart"
  | "awaitPause"
  | "leftAsWitness"
  | "leftOnRequest"
  | "lostBeingFenced"
  | "lostStillRunning"
  | "lostNoAnswer"
  | "lostHung";

type Row = { readonly [Fact in keyof NodeFacts]?: readonly NodeFacts[Fact][] } & {
  readonly rule: ViewRule;
};

const IN_VIEW = ["sameBoot", "otherBoot"] as const;
const OUTSIDE = ["expected", "absent"] as const;
const INTENT = ["fenceIntent", "contradicted"] as const;
const RESPONDS = ["leaving", "hung", "ok"] as const;

// prettier-ignore
const ORDINARY_NODES: readonly Row[] = [
  { boot: ["none"],                                                    rule: "awaitStart" },
  { boot: ["vouched"],                          health: ["suspected"], rule: "awaitPause" },
  { boot: ["vouched"],                          health: ["noAnswer"],  rule: "lostNoAnswer" },
  { boot: ["vouched"],                          health: RESPONDS,      rule: "keep" },
  { boot: ["unverified", "left"],                                      rule: "ignore" },

  { boot: INTENT,           view: ["sameBoot"],                        rule: "lostBeingFenced" },
  { boot: ["contradicted"], view: OUTSIDE,                             rule: "lostStillRunning" },
  { boot: ["fenceIntent"],  view: OUTSIDE,                             rule: "ignore" },
  // The previous DC admitted a later boot of the node, and this DC has had no heartbeat from that
  // boot yet
  { boot: INTENT,           view: ["otherBoot"], health: ["suspected"], rule: "awaitPause" },
  { boot: INTENT,           view: ["otherBoot"], health: ["noAnswer"],  rule: "lostNoAnswer" },
  { boot: INTENT,           view: ["otherBoot"], health: RESPONDS,      rule: "keep" },

  { boot: ["live"], view: IN_VIEW,       health: ["suspected"],             rule: "awaitPause" },
  { boot: ["live"], view: IN_VIEW,       health: ["noAnswer"],              rule: "lostNoAnswer" },
  { boot: ["live"], view: IN_VIEW,       health: ["leaving"],               rule: "keep" },
  { boot: ["live"], view: ["sameBoot"],  health: ["hung"],                  rule: "lostHung" },
  { boot: ["live"], view: ["sameBoot"],  health: ["ok"],                    rule: "keep" },
  { boot: ["live"], view: ["otherBoot"], health: ["hung", "ok"],            rule: "admitIfReady" },
  { boot: ["live"], view: ["expected"],  health: ["suspected"],             rule: "awaitPause" },
  { boot: ["live"], view: ["expected"],  health: ["noAnswer", ...RESPONDS], rule: "admitIfReady" },
  { boot: ["live"], view: ["absent"],                                       rule: "admitIfReady" },
];

export const VIEW_TABLE: readonly Row[] = [
  { role: ["witness"], rule: "leftAsWitness" },
  { role: ["stopped"], rule: "leftOnRequest" },
  ...ORDINARY_NODES.map((row): Row => ({ role: ["ordinary"], ...row })),
];

export function matches({ role, boot, view, health }: Row, facts: NodeFacts): boolean {
  return (
    (role?.includes(facts.role) ?? true) &&
    (boot?.includes(facts.boot) ?? true) &&
    (view?.includes(facts.view) ?? true) &&
    (health?.includes(facts.health) ?? true)
  );
}

export function ruleFor(facts: NodeFacts): ViewRule {
  return VIEW_TABLE.find((row) => matches(row, facts))!.rule;
}
