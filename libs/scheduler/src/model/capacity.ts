/**
 * Utilization arithmetic: named amounts (cpu, memory, ...) that nodes provide and resources need.
 * Amounts are 32-bit integers (see libs/scheduler/rules/2-assignment.md F1 to F3). A missing amount
 * counts as 0.
 */
export type Capacity = Map<string, number>;

/**
 * Parses the integer at the start of `text`, clamped to 32 bits. Returns 0 if the text does not
 * start with an integer.
 */
export function parseAmount(text: string): number {
  const amount = Number(/^\s*([+-]?\d+)/.exec(text)?.[1] ?? 0);
  return Math.max(-0x8000_0000, Math.min(0x7fff_ffff, amount));
}

/**
 * Compares two capacities. Returns a negative number if `a` is larger than `b` in more utilization
 * attributes than it is smaller. This comparison is not transitive.
 */
export function compareCapacity(a: Capacity, b: Capacity): number {
  let difference = 0;
  for (const [name, amount] of a) difference -= Math.sign(amount - (b.get(name) ?? 0));
  for (const [name, amount] of b) if (!a.has(name)) difference += Math.sign(amount);
  return difference;
}

export interface Shortage {
  readonly name: string;
  readonly needs: number;
  readonly has: number;
}

/** Returns the first attribute for which `free` is insufficient, or null if everything fits. */
export function shortageOf(free: Capacity, needed: ReadonlyMap<string, number>): Shortage | null {
  for (const [name, needs] of needed) {
    const has = free.get(name) ?? 0;
    if (needs > has) return { name, needs, has };
  }
  return null;
}

/** Subtracts `needed` from `free`. The result may be negative. */
export function takeCapacity(free: Capacity, needed: ReadonlyMap<string, number>): void {
  for (const [name, amount] of needed) free.set(name, ((free.get(name) ?? 0) - amount) | 0);
}

export function giveCapacityBack(free: Capacity, needed: ReadonlyMap<string, number>): void {
  for (const [name, amount] of needed) free.set(name, ((free.get(name) ?? 0) + amount) | 0);
}

export function addNeeds(sum: Capacity, needed: ReadonlyMap<string, number>): void {
  for (const [name, amount] of needed) sum.set(name, ((sum.get(name) ?? 0) + amount) | 0);
}
