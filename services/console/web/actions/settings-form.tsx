/** A form for a resource's parameters and meta attributes, built from its agent's metadata. */
import type { Action, AgentMetaData } from "@quorate/client";
import { SECRET_MASK, isSecretName } from "@quorate/core";
import type { ComponentChildren, VNode } from "preact";
import { useId, useState } from "preact/hooks";
import type { Values } from "../../src/model/edits.ts";
import { Badge } from "../components/badge.tsx";
import { Section } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { withVisibleEnds } from "../format.ts";
import { useCluster } from "../state/cluster.ts";
import { href } from "../state/route.ts";

export type Setting = Partial<AgentMetaData["parameters"][number]> & {
  readonly name: string;
  /** Unlike `options`, these do not limit the value. */
  readonly suggestions?: readonly string[];
};

const META: readonly Setting[] = [
  {
    name: "target-role",
    options: ["Started", "Stopped"],
    shortDescription: "Whether it should run",
  },
  { name: "resource-stickiness", shortDescription: "The score for staying on its current node" },
  { name: "migration-threshold", shortDescription: "Failures on a node before it moves away" },
  { name: "failure-timeout", shortDescription: "How long a failure counts, such as 10min" },
];

export function SettingsForm(props: {
  /** The action, without the settings. */
  action: Action;
  metadata: AgentMetaData | null;
  current: { readonly parameters: Values; readonly meta: Values };
  children?: ComponentChildren;
}): VNode {
  const { action, metadata, current } = props;
  const { propose } = useCluster();
  const [parameters, setParameters] = useState(current.parameters);
  const [meta, setMeta] = useState(current.meta);
  const known = metadata?.parameters ?? [];

  function submit(event: Event): void {
    event.preventDefault();
    propose({
      action: {
        ...action,
        parameters: edited(current.parameters, parameters),
        meta: edited(current.meta, meta),
      },
      privateNames: known.filter((one) => one.private).map(({ name }) => name),
      next: href(["resources", action.resource!]),
    });
  }

  return (
    <form class="stack" onSubmit={submit}>
      {props.children}
      <Section title="Parameters" aside={metadata?.shortDescription}>
        <Fields known={known} values={parameters} onChange={setParameters} />
      </Section>
      <Section title="Meta attributes">
        <Fields known={META} values={meta} onChange={setMeta} />
      </Section>
      <FormButtons back={action.kind === "create" ? "#/" : href(["resources", action.resource!])} />
    </form>
  );
}

export function FormButtons({ back }: { back: string }): VNode {
  return (
    <div class="actions">
      <a class="button" href={back}>
        Cancel
      </a>
      <button type="submit" class="primary">
        Preview
      </button>
    </div>
  );
}

/** Only edited values are sent, so a masked secret stays as it is. */
function edited(before: Values, after: Values): Values {
  return Object.fromEntries(
    Object.entries(after).filter(([name, value]) => value !== (before[name] ?? "")),
  );
}

export function Fields(props: {
  known: readonly Setting[];
  values: Values;
  onChange: (values: Values) => void;
}): VNode {
  const { known, values, onChange } = props;
  const others = Object.keys(values).filter((name) => !known.some((one) => one.name === name));
  const settings: readonly Setting[] = [
    ...known
      .filter(({ name, deprecated }) => !deprecated || name in values)
      .toSorted((a, b) => Number(b.required === true) - Number(a.required === true)),
    ...others.map((name) => ({ name })),
  ];
  if (settings.length === 0) return <Empty>There are no parameters to set.</Empty>;
  return (
    <div class="fields">
      {settings.map((setting) => (
        <Field
          key={setting.name}
          setting={setting}
          value={values[setting.name] ?? ""}
          onChange={(value) => onChange({ ...values, [setting.name]: value })}
        />
      ))}
    </div>
  );
}

/**
 * The browser does not enforce a required parameter, because a rule, a template or a deprecated
 * name may supply it. The preview warns if it is missing.
 */
export function Field(props: {
  setting: Setting;
  value: string;
  isEnforced?: boolean;
  onChange: (value: string) => void;
}): VNode {
  const { setting, value, isEnforced = false, onChange } = props;
  const { name, type, required, shortDescription, longDescription } = setting;
  const id = useId();
  // The first value is the stored one
  const [isHidden] = useState(value === SECRET_MASK);
  const choices = type === "boolean" ? ["true", "false"] : (setting.options ?? []);
  const control = {
    id,
    value,
    list: setting.suggestions && `${id}-list`,
    required: isEnforced,
    "aria-describedby": `${id}-hint`,
    onInput: (event: { currentTarget: { value: string } }) => onChange(event.currentTarget.value),
  };
  const input =
    setting.private === true || isSecretName(name) ? (
      <input {...control} type="password" autocomplete="new-password" />
    ) : (
      <input {...control} type="text" autocomplete="off" autocapitalize="off" spellcheck={false} />
    );
  const visible =
    choices.length === 0 ? (
      input
    ) : (
      <select {...control}>
        {[...new Set(["", ...choices, value])].map((choice) => (
          <option value={choice}>{choice || "Default"}</option>
        ))}
      </select>
    );
  return (
    <div class="field">
      <label for={id}>
        {name}
        {required && <span class="muted"> (required)</span>}
      </label>
      {isHidden ? <HiddenValue id={id} name={name} value={value} onChange={onChange} /> : visible}
      {setting.suggestions && (
        <datalist id={`${id}-list`}>
          {setting.suggestions.map((one) => (
            <option value={one} />
          ))}
        </datalist>
      )}
      {withVisibleEnds(value) !== value && (
        <Badge label="Begins or ends with a blank" tone="warning" />
      )}
      <small id={`${id}-hint`}>
        {shortDescription}
        {setting.default && ` (default: ${setting.default})`}
      </small>
      {longDescription && longDescription !== shortDescription && (
        <details>
          <summary aria-label={`Details of ${name}`}>Details</summary>
          {longDescription}
        </details>
      )}
    </div>
  );
}

/** The field of a stored secret. It is empty, so that nothing can be typed beside the mask. */
function HiddenValue(props: {
  id: string;
  name: string;
  value: string;
  onChange: (value: string) => void;
}): VNode {
  const { id, name, value, onChange } = props;
  const isRemoved = value === "";
  return (
    <>
      <input
        id={id}
        type="password"
        autocomplete="new-password"
        aria-describedby={`${id}-hint`}
        placeholder={isRemoved ? "removed" : "unchanged"}
        value={value === SECRET_MASK ? "" : value}
        onInput={(event) => onChange(event.currentTarget.value || SECRET_MASK)}
      />
      <button type="button" class="inline" onClick={() => onChange(isRemoved ? SECRET_MASK : "")}>
        {isRemoved ? "Keep" : "Remove"} the stored {name}
      </button>
    </>
  );
}
