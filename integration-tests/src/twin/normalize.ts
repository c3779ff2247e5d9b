/** Removes from a call what differs from run to run, also under one cluster manager. */
import { timelessValue } from "./cluster-state.ts";
import type { Call } from "./recording.ts";

type Variables = Call["variables"];

const META = "OCF_RESKEY_CRM_meta_";
/** Times, counters, and the ids that each cluster gives its nodes. */
const VARYING = /^CRM_alert_(timestamp_|node_sequence|exec_time|nodeid)|_on_node_uuid$/;

export function normalized(call: Call): Call {
  const isAnonymous = call.variables[`${META}globally_unique`] === "false";
  const variables = withSortedLists(isAnonymous ? withoutNumbers(call.variables) : call.variables);
  const attribute = variables["CRM_alert_attribute_name"] ?? "";
  const steady = (name: string, value: string): string => {
    if (VARYING.test(name)) return "(varies)";
    if (name === "CRM_alert_timestamp") return value.replaceAll(/\d/g, "0");
    return name === "CRM_alert_attribute_value" ? timelessValue(attribute, value) : value;
  };
  return { ...call, variables: mapValues(variables, steady) };
}

/** The instances of an anonymous clone are numbered in the order in which the nodes joined. */
function withoutNumbers(variables: Variables): Variables {
  return mapValues(variables, (name, value) => {
    if (name === `${META}clone`) return "(varies)";
    return name.endsWith("_resource") ? value.replaceAll(/:\d+/g, "") : value;
  });
}

/** A notification lists instances and their nodes in two lists, which have the same order. */
function withSortedLists(variables: Variables): Variables {
  return mapValues(variables, (name, value) => {
    if (!/_notify_\w+_uname$/.test(name)) return value;
    const instances = variables[name.replace(/uname$/, "resource")]?.split(" ") ?? [];
    const places = value.split(" ").map((node, at) => `${instances[at] ?? ""}@${node}`);
    return places.toSorted().join(" ");
  });
}

function mapValues(variables: Variables, map: (name: string, value: string) => string): Variables {
  return Object.fromEntries(
    Object.entries(variables).map(([name, value]) => [name, map(name, value)]),
  );
}
