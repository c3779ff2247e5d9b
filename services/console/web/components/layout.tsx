/** The frames of pages, sections and tables. */
import type { ComponentChildren, VNode } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { stalenessOf } from "../../src/model/other-consoles.ts";
import { useCluster } from "../state/cluster.ts";

interface Frame {
  readonly title: string;
  /** Shown beside the title. */
  readonly aside?: ComponentChildren;
  readonly actions?: ComponentChildren;
  readonly children: ComponentChildren;
}

export function Page({ title, aside, actions, children }: Frame): VNode {
  const { overview, isDisconnected } = useCluster();
  const parts = [stalenessOf(overview, isDisconnected) ?? [], title, overview.cluster, "Quorate"];
  const fullTitle = parts.flat().join(" · ");
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => void (document.title = fullTitle), [fullTitle]);
  // Moving the focus tells a screen reader that the page has changed
  useEffect(() => {
    heading.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, []);
  return (
    <>
      <div class="heading">
        <h1 ref={heading} tabIndex={-1}>
          {title}
        </h1>
        {aside}
        <div class="actions">{actions}</div>
      </div>
      {children}
    </>
  );
}

export function Section({ title, aside, actions, children }: Frame): VNode {
  return (
    <section class="card" aria-label={title}>
      <div class="heading">
        <h2>{title}</h2>
        {aside && <span class="muted">{aside}</span>}
        <div class="actions">{actions}</div>
      </div>
      {children}
    </section>
  );
}

/** `kind` selects the column widths, and how rows fold on a narrow screen. */
export function Table(props: {
  kind: string;
  columns: readonly string[];
  children: ComponentChildren;
}): VNode {
  return (
    <table class={props.kind}>
      <thead>
        <tr>
          {props.columns.map((name) => (
            <th scope="col">{name}</th>
          ))}
        </tr>
      </thead>
      <tbody>{props.children}</tbody>
    </table>
  );
}

export function Facts({ items }: { items: Readonly<Record<string, ComponentChildren>> }): VNode {
  return (
    <dl class="facts card">
      {Object.entries(items).map(([name, value]) => (
        <div>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}
