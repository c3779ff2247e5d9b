/**
 * Serialises the state in small pieces, so that the caller can pause between them. Joined, they are
 * the text of `JSON.stringify`.
 */
import { type XmlElement, countElements } from "@quorate/cib";
import type { CapturedState } from "./snapshot-state.ts";
import { treeOf } from "./tree-patch.ts";

type Pieces = Generator<string, void>;

/** The most elements or values in one piece. */
const PIECE_MAX = 200;

/** The JSON of the `ReplicaState`. */
export function stateText(state: CapturedState): Pieces {
  return objectText(state, (value) =>
    value === state.cib ? treeText(state.cib) : valueText(value),
  );
}

/** The JSON of `treeOf(element)`. */
export function* treeText(element: XmlElement): Pieces {
  if (countElements(element, PIECE_MAX) < PIECE_MAX) {
    yield JSON.stringify(treeOf(element));
    return;
  }
  yield `[${JSON.stringify(element.name)},${JSON.stringify(element.attributes)},`;
  yield* listText(element.children, treeText);
  yield "]";
}

/** Joins the next pieces until the text has at least `length` characters. A shorter one is the last. */
export function nextSlice(pieces: Iterator<string, void>, length: number): string {
  let text = "";
  while (text.length < length) {
    const next = pieces.next();
    if (next.done === true) break;
    text += next.value;
  }
  return text;
}

function* valueText(value: unknown): Pieces {
  if (countValues(value, PIECE_MAX) < PIECE_MAX) yield JSON.stringify(value ?? null);
  else if (Array.isArray(value)) yield* listText(value, valueText);
  else yield* objectText(value as object, valueText);
}

function* listText<T>(items: readonly T[], textOf: (item: T) => Pieces): Pieces {
  yield "[";
  for (const [at, item] of items.entries()) {
    if (at > 0) yield ",";
    yield* textOf(item);
  }
  yield "]";
}

function* objectText(object: object, textOf: (value: unknown) => Pieces): Pieces {
  const fields = Object.entries(object).filter(([, value]) => value !== undefined);
  yield "{";
  for (const [at, [key, value]] of fields.entries()) {
    yield `${at > 0 ? "," : ""}${JSON.stringify(key)}:`;
    yield* textOf(value);
  }
  yield "}";
}

/** Stops counting at `most`. */
function countValues(value: unknown, most: number): number {
  if (typeof value !== "object" || value === null) return 1;
  let count = 1;
  for (const item of Array.isArray(value) ? value : Object.values(value)) {
    if (count >= most) break;
    count += countValues(item, most - count);
  }
  return count;
}
