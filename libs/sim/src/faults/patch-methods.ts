/** Replaces a method or getter of a class, until the returned function is called. */

export type Undo = () => void;

export function replace<T extends object, K extends keyof T>(
  { prototype }: { readonly prototype: T },
  name: K,
  make: (original: T[K]) => T[K],
): Undo {
  return redefine(prototype, name, { value: make(prototype[name]) });
}

/** Gives a getter a fixed value. */
export function pin<T extends object, K extends keyof T>(
  { prototype }: { readonly prototype: T },
  name: K,
  value: T[K],
): Undo {
  return redefine(prototype, name, { get: () => value });
}

export function together(...undos: readonly Undo[]): Undo {
  return () => undos.forEach((undo) => undo());
}

/** Calls `act`, and then undoes the patch even if `act` throws. */
export function during(undo: Undo, act: () => void): void {
  try {
    act();
  } finally {
    undo();
  }
}

function redefine(prototype: object, name: PropertyKey, change: PropertyDescriptor): Undo {
  const original = Object.getOwnPropertyDescriptor(prototype, name)!;
  Object.defineProperty(prototype, name, change);
  return () => void Object.defineProperty(prototype, name, original);
}
