/** The storage targets that both cluster managers run, in the syntax that each of them loads. */

export interface Target {
  readonly id: string;
  readonly home: string;
  readonly partner: string;
}

/** Spreads the targets evenly. A node's partner is the next node. */
export function targetsOn(nodes: readonly string[], count: number): readonly Target[] {
  return Array.from({ length: count }, (_, at) => ({
    id: `scratch-OST${at.toString(16).padStart(4, "0")}`,
    home: nodes[at % nodes.length]!,
    partner: nodes[(at + 1) % nodes.length]!,
  }));
}

export function asStatements(targets: readonly Target[]): string {
  const operations =
    "op start timeout=300s op stop timeout=300s op monitor interval=120s timeout=300s";
  const lines = targets.flatMap((target) => [
    `primitive ${target.id} ocf:bench:Target params device=${deviceOf(target)} ${operations}`,
    ...locationsOf(target).map(
      ({ id, score, node }) =>
        `location ${id} ${target.id} resource-discovery=exclusive ${score}: ${node}`,
    ),
  ]);
  return `${lines.join("\n")}\n`;
}

export function asXml(targets: readonly Target[]): string {
  const locations = targets.flatMap((target) =>
    locationsOf(target).map(
      ({ id, score, node }) =>
        `<rsc_location id="${id}" rsc="${target.id}" node="${node}" score="${score}" resource-discovery="exclusive"/>`,
    ),
  );
  return `<configuration>
<resources>${targets.map(primitiveXml).join("\n")}</resources>
<constraints>${locations.join("\n")}</constraints>
</configuration>`;
}

function primitiveXml(target: Target): string {
  const { id } = target;
  return `<primitive id="${id}" class="ocf" provider="bench" type="Target">
<instance_attributes id="${id}-params">
<nvpair id="${id}-device" name="device" value="${deviceOf(target)}"/>
</instance_attributes>
<operations>
<op id="${id}-start" name="start" interval="0" timeout="300s"/>
<op id="${id}-stop" name="stop" interval="0" timeout="300s"/>
<op id="${id}-monitor" name="monitor" interval="120s" timeout="300s"/>
</operations>
</primitive>`;
}

function deviceOf({ id }: Target): string {
  return `/dev/disk/by-id/dm-uuid-mpath-3600a0980${id.slice(-4)}`;
}

function locationsOf({
  id,
  home,
  partner,
}: Target): readonly { id: string; node: string; score: number }[] {
  return [
    { id: `${id}-home`, node: home, score: 100 },
    { id: `${id}-partner`, node: partner, score: 50 },
  ];
}
