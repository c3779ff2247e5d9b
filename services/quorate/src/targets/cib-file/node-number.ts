/** Translates Pacemaker's numeric node ids to Quorate's node ids, which are node names. Pure. */
import { nodeNumber } from "@quorate/ocf";

/**
 * Replaces numeric node ids in an XPath with Quorate's node ids. This is needed because the
 * `drbd-attr` agent queries node state by numeric id.
 */
export function withNodeIds(path: string, ids: Iterable<string>): string {
  let named = path;
  for (const id of ids) {
    const number = nodeNumber(id);
    const condition = new RegExp(`@id=(['"]?)${number}\\1(?!\\d)`, "g");
    if (number !== id) named = named.replaceAll(condition, () => `@id='${id}'`);
  }
  return named;
}
