/** Translates Pacemaker's numeric node ids to Quorate's, which are names. Pure. */
import { nodeNumber } from "@quorate/ocf";

/** Replaces node numbers in an XPath with node ids. `drbd-attr` queries node state by number. */
export function withNodeIds(path: string, ids: Iterable<string>): string {
  let named = path;
  for (const id of ids) {
    const number = nodeNumber(id);
    const condition = new RegExp(`@id=(['"]?)${number}\\1(?!\\d)`, "g");
    if (number !== id) named = named.replaceAll(condition, () => `@id='${id}'`);
  }
  return named;
}
