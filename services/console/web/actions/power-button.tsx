import type { VNode } from "preact";
import type { NodeRow } from "../../src/model/overview.ts";
import { type ApiError, post } from "../state/api.ts";
import { useCluster } from "../state/cluster.ts";

/** Switches a node's power. Only the demo has this button, and the route that it calls. */
export function PowerButton({ node: { name, online } }: { node: NodeRow }): VNode | null {
  const { session, announce } = useCluster();
  if (!session.isDemo || !session.isAdministrator) return null;
  const label = online ? "Cut power" : "Power on";
  const press = (): Promise<void> =>
    post("demo/power", { node: name, isOn: !online }).then(
      () => announce(online ? `${name} has lost its power` : `${name} is booting`),
      ({ message }: ApiError) => announce(message),
    );
  return (
    <button type="button" aria-label={`${label}: ${name}`} onClick={press}>
      {label}
    </button>
  );
}
