import type { XmlElement } from "../types.ts";

/** Counts the element and its descendants, but stops at `most`. */
export function countElements({ children }: XmlElement, most: number): number {
  let count = 1;
  for (const child of children) {
    if (count >= most) break;
    count += countElements(child, most - count);
  }
  return count;
}
