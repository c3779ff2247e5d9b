/** Compares versions of the configuration, and masks the secrets in the result. */
import {
  type ConfigChange,
  type DocumentPair,
  type XmlElement,
  changedPart,
  configChanges,
  makeElement,
  maskSecrets,
  resourcesOf,
} from "@quorate/cib";
import type { AgentSecrets } from "../node/agent-secrets.ts";

export interface Comparison {
  readonly changes: readonly ConfigChange[];
  /** The compared documents, as the reader may see them. */
  readonly shown: DocumentPair;
}

export type Compare = (pair: DocumentPair) => Comparison;

/** Compares two `<configuration>` elements. If `agentSecrets` is null, nothing is masked. */
export async function compareConfigurations(
  { from, to }: { readonly from: XmlElement; readonly to: XmlElement },
  agentSecrets: AgentSecrets | null,
): Promise<Comparison> {
  const pair = changedPart(from, to);
  return (await prepareComparison([pair], agentSecrets))(pair);
}

/**
 * Returns a function that compares any of `pairs`, after asking their agents which parameters are
 * private. If `agentSecrets` is null, the reader may see secrets and nothing is masked.
 */
export async function prepareComparison(
  pairs: readonly DocumentPair[],
  agentSecrets: AgentSecrets | null,
): Promise<Compare> {
  if (agentSecrets === null) return (pair) => ({ changes: configChanges(pair), shown: pair });
  const resources = new Set(
    pairs.flatMap(({ before, after }) => [before, after].flatMap(resourcesOf)),
  );
  const privateParameters = await agentSecrets(documentWith([...resources]));
  const mask = (root: XmlElement): XmlElement => maskSecrets(root, { privateParameters });
  return (pair) => {
    const shown = { before: mask(pair.before), after: mask(pair.after) };
    return { changes: configChanges(pair, shown), shown };
  };
}

function documentWith(resources: readonly XmlElement[]): XmlElement {
  const configuration = makeElement("configuration", {}, [makeElement("resources", {}, resources)]);
  return makeElement("cib", {}, [configuration]);
}
