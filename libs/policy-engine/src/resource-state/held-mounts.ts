/** Reads the facts for the interlock's rule on disks from the replica. */
import type { XmlElement } from "@quorate/cib";
import { DiskRule, type PossibleMount } from "@quorate/interlock";
import { type Holder, type Replica, hasOtherUuid, isEarlierDevice, isLost } from "@quorate/replica";

export function diskRuleOf(replica: Replica, configuration: XmlElement): DiskRule {
  return new DiskRule({
    configuration,
    isLost: (node) => isLost(replica, node),
    predatesRule: (id, mount) => isEarlierDevice(replica, id) && !hasOtherUuid(replica, id, mount),
  });
}

export function mountsOf(holders: readonly Holder[]): readonly PossibleMount[] {
  return holders.flatMap(({ resource, node, grant, disks = [] }) =>
    disks.map((disk): PossibleMount => {
      return { resource, node, disk, basis: grant === undefined ? "active" : "granted" };
    }),
  );
}
