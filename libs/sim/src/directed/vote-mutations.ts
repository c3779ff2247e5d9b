/** The directed mutations of rules 1, 6 and 7 of ADR 0029: marks, promotions and elections. */
import {
  PeerStores,
  PeerVote,
  RaftDriver,
  TwoNodeMode,
  UnfinishedPromotion,
} from "@quorate/policy-engine";
import { hasCaughtUpMark } from "@quorate/replica";
import { replace } from "../faults/patch-methods.ts";
import { TWO_NODE_FAULTS } from "../faults/two-node-mutations.ts";
import type { DirectedMutation } from "./directed-mutation.ts";
import { wrapInEngine } from "./patch-engine.ts";
import * as scenarios from "./vote-scenarios.ts";

const TOO_EARLY = /^n2 gets its vote too early/;

export const VOTE_MUTATIONS: readonly DirectedMutation[] = [
  {
    name: "promotion-not-completed",
    fault: "the promotion of a third node takes effect only when a leader announces its commit",
    patch: () => replace(UnfinishedPromotion, "onCampaign", () => () => {}),
    scenario: scenarios.loseDcAfterPromotion,
    want: /, the survivors elect no leader/,
  },
  {
    name: "mark-survives-member-change",
    fault: "a node still counts as caught up after a third node was added and removed",
    patch: TWO_NODE_FAULTS["mark-not-cleared"].patch,
    scenario: scenarios.failAfterMemberChange,
    want: /^n1 fences without a mark/,
  },
  {
    name: "lagging-learner-promoted",
    fault: "a learner gets its vote before it has caught up",
    patch: () => replace(RaftDriver, "isUpToDate", () => () => true),
    scenario: scenarios.rejoinWithoutEntries,
    want: TOO_EARLY,
  },
  {
    name: "unmarked-sole-voter-promotes",
    fault: "a learner gets its vote before the sole voter has its mark",
    patch: () =>
      wrapInEngine(PeerVote, "mayPromote", ({ replica }) =>
        [...replica.nodes.values()].every(({ condition }) => condition === "member"),
      ),
    scenario: scenarios.rejoinUnmarkedSoleVoter,
    want: TOO_EARLY,
  },
  {
    name: "fence-intent-blocks-promotion",
    fault: "a sole voter that must be fenced waits for its mark before it promotes its peer",
    patch: () =>
      wrapInEngine(PeerVote, "mayPromote", ({ replica, report }, proceed) => {
        return proceed() === true && hasCaughtUpMark(replica, report!);
      }),
    scenario: scenarios.rejoinSoleVoterWithFenceIntent,
    want: /n2 gets no vote/,
  },
  {
    name: "replaced-store-promoted",
    fault: "a learner with an empty store gets a vote because its previous store had caught up",
    patch: () => replace(PeerStores, "hasSwitchedStores", () => () => false),
    scenario: scenarios.replaceStoreOfLearner,
    want: TOO_EARLY,
  },
  {
    name: "newer-learner-does-not-lead",
    fault: "a learner does not campaign, although the sole voter has a stale store",
    patch: () =>
      replace(TwoNodeMode, "onHello", (original) => {
        return function (this: TwoNodeMode, hello) {
          const { isOld: _, ...current } = hello;
          original.call(this, current);
        };
      }),
    scenario: scenarios.restoreSoleVoterBehindLearner,
    want: /n1 remains without a DC/,
  },
];
