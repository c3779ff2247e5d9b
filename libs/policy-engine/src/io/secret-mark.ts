/** Tells an executor that `secret:NAME` is a reference. To release 0.8.0 it is a literal value. */
import { SHARED_ITEMS_LEVEL, secretReferences } from "@quorate/core";
import { SECRETS_META } from "@quorate/executor";
import type { Action } from "@quorate/transition";

export function withSecretMark(action: Action, featureLevel: number): Action {
  const { agent, parameters, meta } = action;
  if (agent === null || featureLevel < SHARED_ITEMS_LEVEL) return action;
  if (secretReferences({ agent, parameters }).length === 0) return action;
  return { ...action, meta: { ...meta, [SECRETS_META]: "true" } };
}
