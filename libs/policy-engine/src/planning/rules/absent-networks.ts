/** Keeps an address off the nodes that lack its network, where its start would fail. */
import type { NodeName } from "@quorate/core";
import { gainsIn } from "../../io/action-to-operation.ts";
import { addressedServices } from "../../resource-state/addressed-services.ts";
import { Attachments, detachmentText } from "../../resource-state/attachment.ts";
import type { Draft, Restriction } from "./rule.ts";

export function bansWithoutLink({ cib, decision }: Draft): readonly Restriction[] {
  const services = addressedServices(cib);
  if (services.length === 0) return [];
  const { nodes, resources } = decision.state;
  const online = nodes.flatMap((one) => (one.online && !one.unclean ? one.name : []));
  const attachments = new Attachments(cib, online);
  if (attachments.isWhole) return [];
  const starts = new Map(gainsIn(decision.graph).map(({ resource, node }) => [resource, node]));
  const healthy = new Map(resources.map((one) => [one.id, one.failed ? [] : one.runningOn]));
  return services.flatMap(({ addresses, swaysPromotion }) =>
    addresses.flatMap((address) => {
      // A healthy address may restart in place, since a ban would stop its whole service
      const isUnfit = (node: NodeName): boolean =>
        attachments.mustWait(address, node) && !healthy.get(address.id)?.includes(node);
      const target = starts.get(address.id);
      if (target === undefined || !isUnfit(target)) return [];
      // A ban from only some nodes would move the primary, past its scores and its check
      return (swaysPromotion ? online : online.filter(isUnfit)).map((node): Restriction => {
        const unfit = isUnfit(node) ? node : target;
        const reason = `${unfit} ${detachmentText(attachments.segmentOf(address)!, unfit)}`;
        return { kind: "ban", resource: address.id, node, reason };
      });
    }),
  );
}
