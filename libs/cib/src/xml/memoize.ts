import type { XmlElement } from "../types.ts";

/**
 * Memoizes a function of an element. This is safe because elements are immutable, and the WeakMap
 * frees each result with its element.
 */
export function memoized<T extends object | string | number | boolean>(
  compute: (element: XmlElement) => T,
): (element: XmlElement) => T {
  const known = new WeakMap<XmlElement, T>();
  return (element) => {
    const before = known.get(element);
    if (before !== undefined) return before;
    const answer = compute(element);
    known.set(element, answer);
    return answer;
  };
}
