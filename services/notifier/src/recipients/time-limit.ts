/**
 * As `AbortSignal.timeout`, for what mostly ends sooner. Those of a backlog that is delivered would
 * else all go on until their time is over, which costs as much as the delivery.
 */
export interface TimeLimit {
  readonly signal: AbortSignal;
  /** It is not needed any more. */
  end(): void;
}

export function timeLimit(ms: number): TimeLimit {
  const late = new AbortController();
  const timer = setTimeout(() => {
    late.abort(new DOMException(`no end within ${ms} ms`, "TimeoutError"));
  }, ms);
  return { signal: late.signal, end: () => clearTimeout(timer) };
}
