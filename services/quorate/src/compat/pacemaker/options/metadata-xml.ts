/** Writes meta-data in the format of the OCF Resource Agent API 1.1. Pure. */
import { startTag, textElement } from "../pacemaker-result.ts";

export interface DescribedParameter {
  readonly name: string;
  readonly about: string;
  /** An OCF type, or one of Pacemaker's additions such as `duration` and `score`. */
  readonly type: string;
  /** The allowed values of the type `select`. */
  readonly choices?: readonly string[];
  readonly byDefault?: string | null;
  /** True if the shells should hide the parameter unless asked for all. */
  readonly isAdvanced?: boolean;
  /** True if the cluster sets the value. */
  readonly isGenerated?: boolean;
}

export type AdvertisedAction = Readonly<Record<string, string>>;

export interface Described {
  readonly name: string;
  readonly about: string;
  readonly parameters: readonly DescribedParameter[];
  /** Absent for a list of options, which uses Pacemaker's extension of the format. */
  readonly actions?: readonly AdvertisedAction[];
}

export function metadataLines({ name, about, parameters, actions }: Described): readonly string[] {
  const isAgent = actions !== undefined;
  const advertised = actions?.length === 0 ? [{ name: "meta-data", timeout: "5s" }] : actions;
  return element("resource-agent", { name, version: "1.0" }, [
    "<version>1.1</version>",
    ...descriptions(about),
    ...element(
      "parameters",
      {},
      parameters.flatMap((one) => parameterLines(one, isAgent)),
    ),
    ...(advertised === undefined
      ? []
      : element(
          "actions",
          {},
          advertised.map((one) => empty("action", one)),
        )),
  ]);
}

function parameterLines(parameter: DescribedParameter, isAgent: boolean): readonly string[] {
  const { name, about, type, choices = [], byDefault = null } = parameter;
  const marks = {
    advanced: parameter.isAdvanced === true ? "1" : "0",
    generated: parameter.isGenerated === true ? "1" : "0",
  };
  const content = { type, ...(byDefault === null ? {} : { default: byDefault }) };
  const options = choices.map((value) => empty("option", { value }));
  return element("parameter", isAgent ? { name } : { name, ...marks }, [
    ...descriptions(about),
    ...(options.length === 0 ? [empty("content", content)] : element("content", content, options)),
  ]);
}

function descriptions(text: string): readonly string[] {
  const attributes = { lang: "en" };
  return ["longdesc", "shortdesc"].map((name) => textElement({ name, attributes, text }));
}

type Attributes = Readonly<Record<string, string>>;

function element(
  name: string,
  attributes: Attributes,
  inner: readonly string[],
): readonly string[] {
  return [startTag(name, attributes), ...inner.map((line) => `  ${line}`), `</${name}>`];
}

function empty(name: string, attributes: Attributes): string {
  return `${startTag(name, attributes).slice(0, -1)}/>`;
}
