/** Administrators who edit, delete, push, restore and forget files while faults occur. */
import { type Prng, fileDocument } from "@quorate/core";
import {
  type SharedFile,
  type StoredFile,
  formatStoredFile,
  sharedFiles,
  withPush,
  withRestore,
} from "@quorate/policy-engine";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";

const PATHS = ["/etc/a.conf", "/etc/b.conf"];
const ATTRIBUTES = { owner: "root", group: "root", mode: 0o644, makesDirectory: false };

export function editFiles(world: World, prng: Prng, lastsMs: number): void {
  const untilMs = world.queue.nowMs + lastsMs;
  const pick = <T>(all: readonly T[]): T => all[prng.below(all.length)]!;
  let count = 0;

  function edit({ name, disk }: SimNode, path: string): string {
    const content = `edit-${++count}-on-${name}`;
    disk.files.contents.set(path, content);
    disk.files.edits.add(content);
    return content;
  }

  function store(
    node: SimNode,
    path: string,
    present: SharedFile | undefined,
    file: StoredFile | null,
  ): void {
    const requestId = `file-${++count}`;
    const text = file === null ? "" : formatStoredFile(file);
    const change = { name: fileDocument(path), expected: present?.version ?? 0, text };
    const about = { atMs: node.time().wallMs, requestId, by: "an administrator" };
    world.note(`${node.name} stores ${path}: ${text.replace("\n", " ") || "forgotten"}`);
    node.request(requestId, { kind: "document", ...change, ...about }, () => {});
  }

  function act(): void {
    if (world.queue.nowMs >= untilMs) return;
    world.queue.after(50 + prng.below(900), act);
    const [node, path, draw] = [world.nodes.get(pick(world.names))!, pick(PATHS), prng.below(20)];
    // A disk can be edited while Quorate is down
    if (draw < 3) return void edit(node, path);
    if (draw === 3) return void node.disk.files.contents.delete(path);
    if (node.engine === null) return;
    const present = sharedFiles(node.engine.replica).get(path);
    const id = `override-${++count}`;
    if (draw < 15 || present === undefined) {
      const content = draw % 2 === 0 ? edit(node, path) : `given-${count}`;
      store(node, path, present, withPush(present, { ...ATTRIBUTES, content }, id));
    } else if (draw < 19) {
      const target = draw < 17 ? null : pick(world.names);
      store(node, path, present, withRestore(present, target, id));
    } else store(node, path, present, null);
  }

  act();
}
