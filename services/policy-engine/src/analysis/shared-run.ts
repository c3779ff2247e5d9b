/** Callers who arrive while the work runs share the next run, which sees their changes. */
export function sharedRun<T>(work: () => Promise<T>): () => Promise<T> {
  let running: Promise<unknown> = Promise.resolve();
  let next: Promise<T> | null = null;
  return () => {
    next ??= running.then(() => {
      const result = work();
      [running, next] = [result.catch(() => null), null];
      return result;
    });
    return next;
  };
}
