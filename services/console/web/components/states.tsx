/** The loading, empty and error states. */
import type { ComponentChildren, VNode } from "preact";
import type { Tone } from "../../src/model/condition.ts";
import type { Loaded } from "../state/use-read.ts";
import { Badge } from "./badge.tsx";
import { Message } from "./text.tsx";

export function Loading({ what }: { what: string }): VNode {
  return (
    <p class="empty loading" role="status">
      Loading {what}…
    </p>
  );
}

export function Empty({ children }: { children: ComponentChildren }): VNode {
  return <p class="empty">{children}</p>;
}

export function Notice(props: {
  tone: Tone;
  title: string;
  /** Messages of the cluster, one paragraph each. */
  messages?: readonly string[];
  children?: ComponentChildren;
}): VNode {
  return (
    <div class={`notice ${props.tone}`} role={props.tone === "critical" ? "alert" : "status"}>
      <Badge label={props.title} tone={props.tone} />
      {props.messages?.map((text) => (
        <p>
          <Message text={text} />
        </p>
      ))}
      {props.children}
    </div>
  );
}

/** Shows loaded data. After a failed reload it shows the error above the previous data. */
export function Await<T>(props: {
  loaded: Loaded<T>;
  what: string;
  children: (data: T) => ComponentChildren;
}): VNode {
  const { data, error, retry } = props.loaded;
  if (data === undefined && error === undefined) return <Loading what={props.what} />;
  return (
    <>
      {error && (
        <Notice tone="warning" title={`Cannot load ${props.what}`}>
          <p>{error.message}</p>
          <button type="button" onClick={retry}>
            Try again
          </button>
        </Notice>
      )}
      {data !== undefined && props.children(data)}
    </>
  );
}
