/** Administrators who change and remove a resource's secret while faults occur. */
import { type Prng, secretDocument, secretText } from "@quorate/core";
import { SECRET, SECRET_VALUE_PREFIX } from "../checks/resource-secrets.ts";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";

const PROVISIONING_MS = 1_000;

/** Gives the second member of each plain group a password. */
export function withSecrets(cib: string): string {
  return cib.replaceAll(/<primitive id="(g\d+-fs)"[^>]*>/g, (tag, id: string) => {
    const pair = `<nvpair id="${id}-password" name="password" value="secret:${SECRET}"/>`;
    return `${tag}<instance_attributes id="${id}-login">${pair}</instance_attributes>`;
  });
}

/** Writes the local file on each machine that lacks it. */
export function provideSecrets({ nodes }: World): void {
  for (const { disk } of nodes.values())
    if (!disk.secrets.has(SECRET)) disk.secrets.set(SECRET, `${SECRET_VALUE_PREFIX}0`);
}

export function editSecrets(world: World, prng: Prng, lastsMs: number): void {
  const untilMs = world.queue.nowMs + lastsMs;
  let count = 0;

  /** Null removes the shared secret. */
  function share(node: SimNode, value: string | null): void {
    if (node.engine === null || !world.backgroundTasks) return;
    const name = secretDocument(SECRET);
    const expected = node.engine.replica.documents.get(name)?.version ?? 0;
    const about = { atMs: node.time().wallMs, by: "an administrator" };
    const text = value === null ? "" : secretText({ value, ...about });
    const requestId = `secret-${count}`;
    world.note(`${node.name} shares the secret: ${value ?? "removed"}`);
    const command = { kind: "document", name, expected, text, requestId, ...about } as const;
    node.request(requestId, command, () => {});
  }

  function write(nodes: readonly SimNode[], value: string | null): void {
    world.note(`the secret on ${nodes.map(({ name }) => name).join()}: ${value ?? "removed"}`);
    for (const { disk } of nodes) {
      if (value === null) disk.secrets.delete(SECRET);
      else disk.secrets.set(SECRET, value);
    }
  }

  function act(): void {
    if (world.queue.nowMs >= untilMs) {
      // A machine may be added or replaced after the faults too
      provideSecrets(world);
      return world.queue.after(PROVISIONING_MS, act);
    }
    world.queue.after(200 + prng.below(3_000), act);
    const all = [...world.nodes.values()];
    const node = all[prng.below(all.length)]!;
    count += 1;
    const value = prng.below(2) === 0 ? null : `${SECRET_VALUE_PREFIX}${count}`;
    const draw = prng.below(4);
    if (draw === 0) share(node, value);
    else write(draw === 1 ? all : [node], value);
  }

  act();
}
