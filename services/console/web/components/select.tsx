import type { VNode } from "preact";
import { useId } from "preact/hooks";

/** A value alone, or a value with its label. */
export type Choice = string | readonly [value: string, label: string];

export function Select(props: {
  label: string;
  value: string | undefined;
  choices: readonly Choice[];
  onChange: (value: string) => void;
}): VNode {
  const id = useId();
  return (
    <span class="select">
      <label for={id}>{props.label}</label>
      <select
        id={id}
        value={props.value ?? ""}
        onChange={(event) => props.onChange(event.currentTarget.value)}
      >
        {props.choices.map((choice) => {
          const [value, label] = typeof choice === "string" ? [choice, choice] : choice;
          return <option value={value}>{label}</option>;
        })}
      </select>
    </span>
  );
}
