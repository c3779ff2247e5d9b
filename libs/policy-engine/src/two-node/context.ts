/** The parts of the engine that the two-node components share. */
import type { Replica } from "@quorate/replica";
import type { LocalStore } from "../consensus/local-store.ts";
import type { PeerStores } from "../consensus/peer-store-id-tracker.ts";
import type { RaftDriver } from "../consensus/raft-driver.ts";
import type { EngineConfig } from "../io/engine-config.ts";
import type { CommandCodec } from "../io/engine-io.ts";
import type { LocalObservations } from "../io/local-observations.ts";
import type { StepOutput } from "../io/step-output.ts";
import type { Liveness } from "../liveness/liveness.ts";

export interface TwoNodeContext {
  readonly config: EngineConfig;
  readonly codec: CommandCodec;
  readonly replica: Replica;
  readonly store: LocalStore;
  readonly stores: PeerStores;
  readonly consensus: RaftDriver;
  readonly observations: Readonly<LocalObservations>;
  readonly liveness: Liveness;
  readonly out: StepOutput;
  /** Returns a token for a scheduler run that no other part of the engine uses. */
  readonly nextSchedulerToken: () => number;
}
