/** Links, times, commands and program output. */
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { timeText } from "../format.ts";
import { href } from "../state/route.ts";

const NAMES_MAX = 5;
const FEEDBACK_MS = 2_000;

export function Links({
  to,
  names,
}: {
  to: "nodes" | "resources";
  names: readonly string[];
}): VNode {
  return (
    <>
      {names
        .slice(0, NAMES_MAX)
        .map((name, at) => [at > 0 && ", ", <a href={href([to, name])}>{name}</a>])}
      {names.length > NAMES_MAX && ` and ${names.length - NAMES_MAX} more`}
      {names.length === 0 && <span class="muted">none</span>}
    </>
  );
}

export function Time({ atMs }: { atMs: number }): VNode {
  const exact = new Date(atMs).toISOString();
  return (
    <time dateTime={exact} title={exact}>
      {timeText(atMs)}
    </time>
  );
}

/** A message of the cluster, in which backquotes enclose commands. */
export function Message({ text }: { text: string }): VNode {
  return <>{text.split(/`([^`]+)`/).map((part, at) => (at % 2 ? <Quoted line={part} /> : part))}</>;
}

/** A shortened error names the command that shows the rest. The console has a page for that. */
function Quoted({ line }: { line: string }): VNode {
  const [, resource] = /^quorate resource log (\S+)$/.exec(line) ?? [];
  const code = <code>{line}</code>;
  return resource ? <a href={href(["resources", resource, "log"])}>{code}</a> : code;
}

export function Command({ line }: { line: string }): VNode {
  const [label, setLabel] = useState("Copy");
  async function copy(): Promise<void> {
    try {
      await navigator.clipboard.writeText(line);
      setLabel("Copied");
    } catch {
      setLabel("Cannot copy");
    }
    setTimeout(() => setLabel("Copy"), FEEDBACK_MS);
  }
  return (
    <span class="command">
      <code>{line}</code>
      <button type="button" aria-label={`${label}: ${line}`} onClick={copy}>
        {label}
      </button>
    </span>
  );
}

/** It can take the focus, so that long output can be scrolled with the keyboard. */
export function Output({ label, text }: { label: string; text: string }): VNode {
  return (
    <figure class="output">
      <figcaption>{label}</figcaption>
      <pre tabIndex={0}>{text}</pre>
    </figure>
  );
}
