/** Builds the issues that the checks of fence devices report. */
import { type XmlElement, attribute } from "@quorate/cib";
import type { Issue } from "@quorate/core";

/** `problem` completes the sentence "fence device ID ...". */
export function deviceIssue(
  severity: Issue["severity"],
  primitive: XmlElement,
  problem: string,
): Issue {
  const message = `fence device ${attribute(primitive, "id") ?? ""} ${problem}`;
  return { severity, ...locate(primitive, "resources//primitive"), message };
}

export function nodeWarning(node: XmlElement, message: string): Issue {
  return { severity: "warning", ...locate(node, "nodes/node"), message };
}

function locate(element: XmlElement, path: string): Pick<Issue, "path" | "place"> {
  const id = attribute(element, "id");
  return {
    path: `/cib/configuration/${path}${id === null ? "" : `[@id="${id}"]`}`,
    place: element.place,
  };
}
