/** A checker that checks nothing, for runs that are judged only from outside. */

const INERT: unknown = new Proxy(() => {}, { get: () => INERT });

/** Every property of the result is such a checker too, and every call returns undefined. */
export function unchecked(): never {
  return INERT as never;
}
