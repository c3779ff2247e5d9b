/**
 * A task is a generator that yields each call of its ports, and is resumed with the result. The
 * helper program performs the calls on a machine. A model performs them in memory, and can cut the
 * power between any two.
 */

export interface Call {
  readonly name: string;
  readonly args: readonly unknown[];
}

export type Task<Result = void> = Generator<Call, Result, unknown>;

type Method = (...args: never[]) => unknown;
type Ports<P> = { readonly [Name in keyof P]: Method };

/** The ports as a task calls them: `yield* host.read(path)`. */
export type Calls<P extends Ports<P>> = {
  readonly [Name in keyof P]: (...args: Parameters<P[Name]>) => Task<ReturnType<P[Name]>>;
};

/** The result of a port that has none is ignored. */
type Performed<Result> = [Result] extends [void] ? unknown : Result | Promise<Result>;

/** The ports as a real machine provides them. */
export type Performers<P extends Ports<P>> = {
  readonly [Name in keyof P]: (...args: Parameters<P[Name]>) => Performed<ReturnType<P[Name]>>;
};

export function callsOf<P extends Ports<P>>(): Calls<P> {
  return new Proxy({} as Calls<P>, {
    get: (_target, name: string) =>
      function* (...args: readonly unknown[]): Task<unknown> {
        return yield { name, args };
      },
  });
}

export function performCall<P extends Ports<P>>(
  ports: Performers<P>,
  { name, args }: Call,
): unknown {
  return ports[name as keyof P](...(args as Parameters<P[keyof P]>));
}

/** The error of a call is thrown inside the task, which may catch it. */
export async function runTask<P extends Ports<P>, Result>(
  task: Task<Result>,
  ports: Performers<P>,
): Promise<Result> {
  let next = task.next();
  while (next.done !== true) {
    const { value: call } = next;
    next = await (async () => performCall(ports, call))().then(
      (result) => task.next(result),
      (error: unknown) => task.throw(error),
    );
  }
  return next.value;
}
