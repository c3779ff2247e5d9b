/** The node and the lifetime of a move or a ban. */
import type { Action } from "@quorate/client";
import type { VNode } from "preact";
import { type Choice, Select } from "../components/select.tsx";
import { useCluster } from "../state/cluster.ts";

const HOUR_MS = 3_600_000;
const HOURS: readonly Choice[] = [
  ["1", "1 hour"],
  ["8", "8 hours"],
  ["24", "1 day"],
  ["168", "1 week"],
];

export function MoveOptions({
  action,
  onChange,
}: {
  action: Action;
  onChange: (action: Action) => void;
}): VNode {
  const names = useCluster().overview.nodes.map(({ name }) => name);
  const { node, ...withoutNode } = action;
  const isBan = action.kind === "ban";
  return (
    <>
      <Select
        label={isBan ? "From node" : "To node"}
        value={node}
        choices={isBan ? names : [["", "Any other node"], ...names]}
        onChange={(chosen) => onChange(chosen === "" ? withoutNode : { ...action, node: chosen })}
      />
      <Select
        label="Lifetime"
        value={String((action.lifetimeMs ?? HOUR_MS) / HOUR_MS)}
        choices={isBan ? [...HOURS, ["0", "Until cleared"]] : HOURS}
        onChange={(hours) => onChange({ ...action, lifetimeMs: Number(hours) * HOUR_MS })}
      />
    </>
  );
}
