import type { XmlElement } from "../types.ts";

/** Asked once for each element: they never change. The answer goes with its element. */
export function remembered<T extends object | string | number | boolean>(
  ask: (element: XmlElement) => T,
): (element: XmlElement) => T {
  const known = new WeakMap<XmlElement, T>();
  return (element) => {
    const before = known.get(element);
    if (before !== undefined) return before;
    const answer = ask(element);
    known.set(element, answer);
    return answer;
  };
}
