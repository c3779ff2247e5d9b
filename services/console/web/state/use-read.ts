/** Loads data for a component, and reloads it when the cluster changes. */
import { useEffect, useMemo, useState } from "preact/hooks";
import type { Reads } from "../../src/model/responses.ts";
import { type ApiError, read } from "./api.ts";
import { type Query, queryText } from "./route.ts";

export interface Loaded<T> {
  /** The last successful result. It stays during a reload, and after a failed one. */
  readonly data?: T;
  readonly error?: ApiError;
  /** True if the cluster has changed since `data` was requested. */
  readonly isOutdated: boolean;
  readonly retry: () => void;
}

interface Options {
  /** The data is reloaded whenever this text changes. */
  readonly revision?: string;
  /** The least time between the end of one request and the start of the next. */
  readonly restMs?: number;
}

interface Slot<T> {
  result: Pick<Loaded<T>, "data" | "error">;
  /** The revision for which `result` was requested. */
  revision: string | null;
  isBusy: boolean;
}

const RETRY_MS = 1_000;

export function useRead<Name extends keyof Reads>(
  name: Name,
  query: Query = {},
  { revision = "", restMs = 250 }: Options = {},
): Loaded<Reads[Name]> {
  // A new query gets a new slot, so that a late answer to the previous query is never shown
  const slot = useMemo<Slot<Reads[Name]>>(
    () => ({ result: {}, revision: null, isBusy: false }),
    [name + queryText(query)],
  );
  const [, setRenderings] = useState(0);
  function update(changed: Partial<typeof slot>): void {
    Object.assign(slot, changed);
    setRenderings((count) => count + 1);
  }
  useEffect(() => {
    if (slot.isBusy || slot.revision === revision) return;
    slot.isBusy = true;
    void read(name, query)
      .then(
        (data) => update({ revision, result: { data } }),
        (error: ApiError) => update({ revision, result: { ...slot.result, error } }),
      )
      .then(() =>
        setTimeout(() => update({ isBusy: false }), slot.result.error ? RETRY_MS : restMs),
      );
  });
  return {
    ...slot.result,
    isOutdated: slot.revision !== revision,
    retry: () => update({ revision: null }),
  };
}
