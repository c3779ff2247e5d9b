/** Finds the reachable nodes that lack the current version of a shared secret. */
import { sharedSecrets } from "@quorate/core";
import { type SecretLack, secretUsers } from "@quorate/policy-engine";
import { type SecretQueryParts, askForSecrets, lackingNodes } from "./node-secrets.ts";

export async function findSecretLacks(parts: SecretQueryParts): Promise<readonly SecretLack[]> {
  const { documents, cib } = parts.engine.replica;
  const secrets = sharedSecrets(documents);
  if (secrets.size === 0) return [];
  const answers = await askForSecrets(parts);
  const lacks = [...secrets].flatMap(([name, secret]) =>
    lackingNodes(answers, name, secret).map((lack) => ({ ...lack, name })),
  );
  if (lacks.length === 0) return [];
  const users = secretUsers(cib.root);
  return lacks.map((lack) => ({ ...lack, users: users.get(lack.name) ?? [] }));
}
