/**
 * Masks secrets in the CIBs of a diagnostic report. This includes the resource parameters that the
 * agents on this node mark as private.
 */
import {
  type PrivateParameters,
  type XmlElement,
  maskSecrets,
  resourcesOf,
  secretValues,
} from "@quorate/cib";
import { builtInDeviceParameters } from "@quorate/fencing-gateway";
import type { QuorateConfig } from "@quorate/runtime";

export interface CibMasker {
  mask(root: XmlElement): Promise<XmlElement>;
  /**
   * Returns the secret values in a CIB, so that they can be removed from all other files of the
   * report.
   */
  secrets(root: XmlElement): Promise<readonly string[]>;
}

const NONE: ReadonlySet<string> = new Set();

/**
 * Creates the masker. If `config` is null, the agents cannot be asked which parameters are private,
 * so all resource parameters are masked.
 */
export async function createCibMasker(config: QuorateConfig | null): Promise<CibMasker> {
  const ask = config === null ? null : await agentReader(config);
  const privateOf = (root: XmlElement): Promise<PrivateParameters> =>
    ask?.(root) ?? Promise.resolve(() => "unknown");
  return {
    mask: async (root) => maskSecrets(root, { privateParameters: await privateOf(root) }),
    async secrets(root) {
      const namesOf = await privateOf(root);
      // If an agent is unknown, do not add all of its parameter values to the list of secrets.
      // Otherwise ordinary values, such as addresses and paths, would be removed from the logs too
      const privateParameters: PrivateParameters = (definition) => {
        const names = namesOf(definition);
        return names === "unknown" ? NONE : names;
      };
      return secretValues(root, { privateParameters });
    },
  };
}

async function agentReader({
  node,
  paths,
}: QuorateConfig): Promise<(root: XmlElement) => Promise<PrivateParameters>> {
  const [{ createPrivateParameterReader }, { runProcess }] = await Promise.all([
    import("@quorate/machine"),
    import("@quorate/runtime"),
  ]);
  const isBuiltIn = (type: string): boolean => builtInDeviceParameters(type) !== null;
  const read = createPrivateParameterReader({ node, paths, run: runProcess, isBuiltIn });
  return (root) => read(resourcesOf(root));
}
