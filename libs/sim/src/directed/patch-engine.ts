/** Drops rules that pure functions implement, by falsifying the state that those functions read. */
import { type XmlElement, makeCib } from "@quorate/cib";
import { Engine } from "@quorate/policy-engine";
import type { Replica } from "@quorate/replica";
import { type Undo, replace, together } from "../faults/patch-methods.ts";

type Method = (...input: never[]) => unknown;
export type Falsify = (engine: Engine) => Partial<Replica>;

/**
 * Wraps a method of one of an engine's components. `around` gets that engine, which is known from
 * the method's first call within a step.
 */
export function wrapInEngine<K extends string, T extends Record<K, Method>>(
  component: { readonly prototype: T },
  name: K,
  around: (engine: Engine, proceed: () => unknown) => unknown,
): Undo {
  const owners = new WeakMap<T, Engine>();
  let stepping: Engine | null = null;
  const track = (engine: Engine | null): void => void (stepping = engine);
  return together(
    replace(Engine, "step", (original) => {
      return function (this: Engine, ...input) {
        track(this);
        const effects = original.apply(this, input);
        track(null);
        return effects;
      };
    }),
    replace(component, name, (original) => {
      return function (this: T, ...input: never[]) {
        if (stepping !== null) owners.set(this, stepping);
        const engine = owners.get(this);
        const proceed = (): unknown => original.apply(this, input);
        return engine === undefined ? proceed() : around(engine, proceed);
      } as T[K];
    }),
  );
}

/** Shows a falsified replica to one method, which must not write to it. */
export function misread<K extends string>(
  component: { readonly prototype: Record<NoInfer<K>, Method> },
  name: K,
  falsify: Falsify,
): Undo {
  return wrapInEngine(component, name, (engine, proceed) => {
    const real = { ...engine.replica };
    Object.assign(engine.replica, falsify(engine));
    const result = proceed();
    Object.assign(engine.replica, real);
    return result;
  });
}

/** Sets the attributes `changed` on each element of the CIB whose attribute `name` is `value`. */
export function withAttributes(
  [name, value]: readonly [name: string, value: string],
  changed: XmlElement["attributes"],
): Falsify {
  const edit = ({ attributes, children, ...rest }: XmlElement): XmlElement => ({
    ...rest,
    attributes: attributes[name] === value ? { ...attributes, ...changed } : attributes,
    children: children.map(edit),
  });
  return ({ replica }) => ({ cib: makeCib(edit(replica.cib.root)) });
}
