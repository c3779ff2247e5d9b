import type { Issue } from "@quorate/core";
import type { XmlElement } from "../types.ts";
import { attribute } from "../xml/element.ts";

/** About an element of the configuration in a running cluster. */
export function liveIssue(
  severity: Issue["severity"],
  element: XmlElement,
  message: string,
): Issue {
  const id = attribute(element, "id");
  const path = `/cib/configuration//${element.name}${id === null ? "" : `[@id="${id}"]`}`;
  return { severity, path, place: element.place, message };
}
