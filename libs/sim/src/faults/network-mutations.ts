/** The deliberate bugs that only the faults of the clients' networks expose. */
import {
  ATTACHMENT_ATTRIBUTE,
  AddressAnnouncer,
  AttachmentGrace,
  AttachmentWatch,
  Attachments,
  AttributeWriter,
  SuccessorCheck,
} from "@quorate/policy-engine";
import { SERVICE_NAMES } from "../networks/network-site.ts";
import { type Undo, pin, replace, together } from "./patch-methods.ts";

export type NetworkMutation =
  | "detached-service-stays"
  | "attachment-ignored"
  | "attachment-grace-skipped"
  | "long-grace-skipped"
  | "departure-forgotten"
  | "successor-unchecked"
  | "address-failures-kept"
  | "not-announced-again"
  | "former-holder-announces"
  | "carrier-ignored-in-race";

interface NetworkFault {
  readonly fault: string;
  readonly profile: null;
  readonly sites: "networks";
  readonly patch?: () => Undo;
}

type EndsMs = AttachmentGrace["endsMs"];

const OF_NETWORKS = { profile: null, sites: "networks" } as const;
const LONG_GRACE_MS = 60_000;
/** The services have started after this many ticks of the announcer. */
const STARTED_TICKS = 15;

export const NETWORK_FAULTS: Readonly<Record<NetworkMutation, NetworkFault>> = {
  "detached-service-stays": {
    ...OF_NETWORKS,
    fault: "a running service never leaves a detached node",
    patch: () => replace(AttachmentGrace, "endsMs", () => () => new Map()),
  },
  "attachment-ignored": {
    ...OF_NETWORKS,
    fault: "placement does not know which nodes are attached",
    patch: () => replace(Attachments, "rankOf", () => () => null),
  },
  "attachment-grace-skipped": {
    ...OF_NETWORKS,
    fault: "a service moves as soon as its node is detached",
    patch: () => withGrace((endsMs) => endsMs(0)),
  },
  "long-grace-skipped": {
    ...OF_NETWORKS,
    fault: "a node that has shared the outage, or flaps, needs only the short grace",
    patch: () =>
      withGrace((endsMs, graceMs) => {
        const late = endsMs(graceMs + LONG_GRACE_MS).entries();
        return new Map(late.map(([node, atMs]) => [node, atMs - LONG_GRACE_MS]));
      }),
  },
  "departure-forgotten": {
    ...OF_NETWORKS,
    fault: "a node does not record the addresses that have left it",
    patch: withoutDepartures,
  },
  "successor-unchecked": {
    ...OF_NETWORKS,
    fault: "a primary moves without a check of the replica",
    patch: () => pin(SuccessorCheck, "current", SERVICE_NAMES),
  },
  "address-failures-kept": {
    ...OF_NETWORKS,
    fault: "the failures of an address stay when its network returns",
  },
  "not-announced-again": {
    ...OF_NETWORKS,
    fault: "only its start announces an address",
    patch: () => replace(AddressAnnouncer, "tick", () => () => {}),
  },
  "former-holder-announces": {
    ...OF_NETWORKS,
    fault: "a node keeps announcing the addresses that it had at first",
    patch: withFirstHoldings,
  },
  "carrier-ignored-in-race": {
    ...OF_NETWORKS,
    fault: "one of two nodes races as usual although it has no carrier",
    patch: () => pin(AttachmentWatch, "hasLostCarrier", false),
  },
};

function withGrace(change: (endsMs: EndsMs, graceMs: number) => ReturnType<EndsMs>): Undo {
  return replace(
    AttachmentGrace,
    "endsMs",
    (original) =>
      function (this: AttachmentGrace, graceMs) {
        return change(original.bind(this), graceMs);
      },
  );
}

function withoutDepartures(): Undo {
  return replace(
    AttributeWriter,
    "set",
    (original) =>
      function (this: AttributeWriter, setting) {
        if (setting.name !== ATTACHMENT_ATTRIBUTE || setting.value === null)
          return original.call(this, setting);
        const value = JSON.stringify({ ...JSON.parse(setting.value), left: [] });
        return original.call(this, { ...setting, value });
      },
  );
}

function withFirstHoldings(): Undo {
  const ticks = new WeakMap<AddressAnnouncer, number>();
  return together(
    replace(
      AddressAnnouncer,
      "tick",
      (original) =>
        function (this: AddressAnnouncer) {
          ticks.set(this, (ticks.get(this) ?? 0) + 1);
          original.call(this);
        },
    ),
    replace(
      AddressAnnouncer,
      "update",
      (original) =>
        function (this: AddressAnnouncer, addresses) {
          if ((ticks.get(this) ?? 0) < STARTED_TICKS) original.call(this, addresses);
        },
    ),
  );
}
