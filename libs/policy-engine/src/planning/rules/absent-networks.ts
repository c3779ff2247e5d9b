/** An address waits for its network. Its start would fail there, and ban the node until a cleanup. */
import { gainsIn } from "../../io/action-to-operation.ts";
import { Attachments, detachmentText } from "../../resource-state/attachment.ts";
import { floatingAddresses } from "../../resource-state/floating-addresses.ts";
import type { Draft, Restriction } from "./rule.ts";

export function bansWithoutLink({ cib, decision }: Draft): readonly Restriction[] {
  const addresses = floatingAddresses(cib);
  if (addresses.length === 0) return [];
  const { nodes, resources } = decision.state;
  const online = nodes.flatMap((one) => (one.online && !one.unclean ? one.name : []));
  const attachments = new Attachments(cib, online);
  if (attachments.isWhole) return [];
  const starts = new Map(gainsIn(decision.graph).map(({ resource, node }) => [resource, node]));
  const healthy = new Map(resources.map((one) => [one.id, one.failed ? [] : one.runningOn]));
  return addresses.flatMap((address) => {
    const target = starts.get(address.id);
    if (target === undefined) return [];
    // A healthy address may restart in place, since a ban would stop its whole service
    const unfit = online.filter(
      (node) => attachments.lacksLink(address, node) && !healthy.get(address.id)?.includes(node),
    );
    return (unfit.includes(target) ? unfit : []).map((node): Restriction => {
      const reason = `${node} ${detachmentText(attachments.segmentOf(address)!, node)}`;
      return { kind: "ban", resource: address.id, node, reason };
    });
  });
}
