/** The current page and its filters, in the URL's fragment: `#/events?node=n1`. */
import { useLayoutEffect, useState } from "preact/hooks";

export type Query = Readonly<Record<string, string | undefined>>;

export interface Route {
  readonly path: readonly string[];
  readonly query: Query;
}

export function useRoute(): Route {
  const [route, setRoute] = useState(currentRoute);
  useLayoutEffect(() => {
    const update = (): void => setRoute(currentRoute());
    addEventListener("hashchange", update);
    return () => removeEventListener("hashchange", update);
  }, []);
  return route;
}

export function href(path: readonly string[], query: Query = {}): string {
  return `#/${path.map(encodeURIComponent).join("/")}${queryText(query)}`;
}

/** Leaves out empty values. */
export function queryText(query: Query): string {
  const entries = Object.entries(query).flatMap(([name, value]) => (value ? [[name, value]] : []));
  return entries.length === 0 ? "" : `?${new URLSearchParams(entries).toString()}`;
}

/** Changes filters without adding to the browser's history. */
export function setFilters(changed: Query): void {
  const { path, query } = currentRoute();
  replaceRoute(href(path, { ...query, ...changed }));
}

export function replaceRoute(target: string): void {
  history.replaceState(null, "", target);
  dispatchEvent(new HashChangeEvent("hashchange"));
}

function currentRoute(): Route {
  const [path = "", search = ""] = location.hash.slice(2).split("?");
  const query = Object.fromEntries(new URLSearchParams(search));
  try {
    return { path: path.split("/").map(decodeURIComponent), query };
  } catch {
    return { path: [path], query }; // a malformed escape, which names no page
  }
}
