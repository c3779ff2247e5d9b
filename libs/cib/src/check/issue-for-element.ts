import type { Issue } from "@quorate/core";
import type { XmlElement } from "../types.ts";
import { attribute } from "../xml/element.ts";

/** Builds an issue about a configuration element, for the checks that apply to a live cluster. */
export function liveIssue(
  severity: Issue["severity"],
  element: XmlElement,
  message: string,
): Issue {
  const id = attribute(element, "id");
  const path = `/cib/configuration//${element.name}${id === null ? "" : `[@id="${id}"]`}`;
  return { severity, path, place: element.place, message };
}
