/** Where Pacemaker's programs name a node by its number, ours has a name. Pure. */
import { nodeNumber } from "@quorate/ocf";

/** A path in which the number of a node stands for its id, as `drbd-attr` asks for its state. */
export function withNodeIds(path: string, ids: Iterable<string>): string {
  let named = path;
  for (const id of ids) {
    const number = nodeNumber(id);
    const condition = new RegExp(`@id=(['"]?)${number}\\1(?!\\d)`, "g");
    if (number !== id) named = named.replaceAll(condition, () => `@id='${id}'`);
  }
  return named;
}
