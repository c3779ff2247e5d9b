/** Tests heartbeats and the bus on this node's links, for `preflight` and `network add-link`. */
import type { NodeName } from "@quorate/core";
import type { Fact } from "@quorate/health";
import type { Engine } from "@quorate/policy-engine";
import { type QuorateConfig, settle } from "@quorate/runtime";
import type { FallbackRoutes } from "../bus/fallback-routes.ts";
import { lacksBus } from "../bus/route-targets.ts";
import type { LiveConfig } from "./live-config.ts";

export interface LinkTestParts {
  readonly live: Pick<LiveConfig, "present">;
  readonly engine: Pick<Engine, "report">;
  readonly fallbackRoutes: Pick<FallbackRoutes, "test">;
}

/** The time for all nodes to apply a new link, and to send heartbeats on it. */
const NEW_LINK_MS = 5_000;
/** The longest time that `testNewLink` takes. */
export const LINK_TEST_MS: number = NEW_LINK_MS + 5_000;

export async function testLinks(parts: LinkTestParts): Promise<readonly Fact<"peers">[]> {
  const unconnected = await parts.fallbackRoutes.test();
  return (parts.engine.report?.peers ?? []).map(({ node, links }) => ({
    node,
    links: links.map(({ link, up }) => ({
      link,
      isHeard: up,
      closedBusPort:
        unconnected.find((one) => one.node === node && one.link === link)?.port ?? null,
      lacksBus: lacksBus(parts.live.present, node, link),
    })),
  }));
}

/** Like `testLinks`, but first gives a link that was just added time to come up. */
export async function testNewLink(
  parts: LinkTestParts,
  name: string,
): Promise<readonly Fact<"peers">[]> {
  const isUp = (): boolean =>
    parts.live.present.membership.links.some((link) => link.name === name) &&
    (parts.engine.report?.peers ?? [])
      .filter(({ node, state }) => state === "alive" && isOnLink(parts.live.present, node, name))
      .every(({ links }) => links.some(({ link, up }) => link === name && up));
  await settle(() => !isUp(), NEW_LINK_MS);
  return testLinks(parts);
}

/** The NATS link is not in the list, and all nodes are on it. */
export function isOnLink({ membership }: QuorateConfig, node: NodeName, name: string): boolean {
  const link = membership.links.find((one) => one.name === name);
  return link === undefined || link.addresses[node] !== undefined;
}
