/** Finds the parameters of resources that begin with `secret:`. Pure. */
import {
  type Issue,
  SHARED_ITEMS_LEVEL,
  mayHoldSecret,
  referredSecret,
  secretNameIn,
} from "@quorate/core";
import { liveIssue } from "../check/issue-for-element.ts";
import { referenceResolver } from "../references.ts";
import type { XmlElement } from "../types.ts";
import { attribute, child, children } from "../xml/element.ts";
import { memoized } from "../xml/memoize.ts";
import { type ParameterOwner, pairsOf, parameterOwners } from "./find-secrets.ts";

export interface SecretParameter {
  /** A primitive with an OCF agent. It may inherit the parameter. */
  readonly resource: XmlElement;
  readonly parameter: string;
  /** The name of the secret, or null if what follows `secret:` is none, so the value is literal. */
  readonly name: string | null;
  /** False if the cluster itself needs the value. */
  readonly isAllowed: boolean;
}

export interface SecretAssignment extends Pick<ParameterOwner, "resource" | "definition"> {
  readonly parameter: string;
  /** Begins with `secret:`. */
  readonly value: string;
}

/** Ignores rules, and so includes every value that a resource may get on some node. */
export function secretParameters(root: XmlElement): readonly SecretParameter[] {
  return secretAssignments(root).flatMap(({ resource, definition, parameter, value }) => {
    const { class: standard, provider = null, type = "" } = definition.attributes;
    if (standard !== "ocf") return [];
    const isAllowed = mayHoldSecret({ class: standard, provider, type }, parameter);
    return { resource, parameter, name: referredSecret(value), isAllowed };
  });
}

/** Like `secretParameters`, for primitives of every class, and so for fence devices too. */
export function secretAssignments(root: XmlElement): readonly SecretAssignment[] {
  const configuration = child(root, "configuration") ?? root;
  if (!mentionsSecret(configuration)) return [];
  const resolve = referenceResolver(root);
  const defaults = children(configuration, "rsc_defaults").flatMap((one) => pairsOf(one, resolve));
  return parameterOwners(configuration, resolve).flatMap(({ resource, definition, pairs }) => {
    if (resource.name !== "primitive") return [];
    return [...pairs, ...defaults].flatMap(({ name: parameter, holder }) => {
      const value = attribute(holder, "value") ?? "";
      return secretNameIn(value) === null ? [] : { resource, definition, parameter, value };
    });
  });
}

/** Returns the parameters that an executor resolves, from feature level 10 on. */
export function secretUses(root: XmlElement): readonly (SecretParameter & { name: string })[] {
  return secretParameters(root).flatMap(({ name, ...rest }) =>
    name !== null && rest.isAllowed ? { ...rest, name } : [],
  );
}

/** Returns an error for each reference that an agent would get as it is written. */
export function secretErrors(root: XmlElement, featureLevel: number): readonly Issue[] {
  return secretParameters(root).flatMap(({ resource, parameter, name, isAllowed }) => {
    if (name === null || (isAllowed && featureLevel >= SHARED_ITEMS_LEVEL)) return [];
    const message = isAllowed
      ? `${parameter} can name a secret only after: quorate upgrade finish`
      : `${parameter} cannot be a secret, because the cluster itself reads it. Give the value`;
    return liveIssue("error", resource, message);
  });
}

const mentionsSecret = memoized(
  (element): boolean =>
    secretNameIn(attribute(element, "value") ?? "") !== null ||
    element.children.some(mentionsSecret),
);
