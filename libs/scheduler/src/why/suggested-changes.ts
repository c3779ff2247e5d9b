/**
 * Lists single changes that might make a resource run on a node, smallest first. Only changes
 * related to the resource or the node are listed; what-if.ts tests whether they help. Pure.
 */
import {
  type Cib,
  PREFER_TAG,
  attribute,
  child,
  isTrue,
  ownMeta,
  pathTo,
  readClusterOption,
  readMeta,
} from "@quorate/cib";
import { NO_FENCE_DEVICE_WARNING } from "../report/warnings.ts";
import type { NodeState } from "../types.ts";
import { type Change, type ChangeContext, MOVE_IDS } from "./suggested-change-types.ts";
import {
  droppedConstraints,
  neededPromotions,
  preferences,
  scores,
  staleReplicas,
  stickiness,
} from "./constraint-changes.ts";
import {
  type Edit,
  withCapacity,
  withFenceDevice,
  withMeta,
  withNodeDown,
  withNodeUp,
  withOption,
  withQuorum,
  withTicket,
  withoutConstraint,
  withoutFailures,
  withoutNodeAttribute,
} from "./cib-edits.ts";
import { promotables } from "./promotable-clones.ts";
import { type Relations, isPartOf, plainId } from "./related-resources.ts";
import { shortagesOn } from "./capacity-shortages.ts";

const INFINITY = 1_000_000;

/**
 * Returns the candidate changes, least intrusive first: cleanups, removal of leftover move
 * constraints and other repairs; then changes to resource settings and constraints; then manual
 * work, such as adding capacity or nodes. A new location preference comes last, because a
 * preference only hides the cause.
 */
export function possibleChanges(context: ChangeContext): Change[] {
  return [
    ...repairs(context),
    ...scores(context),
    ...preferredTags(context),
    ...thresholds(context),
    ...instanceCounts(context),
    ...neededPromotions(context),
    ...droppedConstraints(context),
    ...stickiness(context),
    ...capacities(context),
    ...absences(context),
    ...preferences(context),
  ];
}

/**
 * Returns the changes that only remove an obstacle, such as a cleanup. Several such changes can be
 * combined.
 */
export function repairs(context: ChangeContext): Change[] {
  return [
    ...cleanups(context),
    ...leftByMoves(context),
    ...nodeSettings(context),
    ...resourceSettings(context),
    ...promotables(context),
    ...clusterSettings(context),
    ...tickets(context),
    ...staleReplicas(context),
  ];
}

/** Returns the resource's own primitives, followed by those of related resources. */
function primitivesOf({ relations }: ChangeContext): string[] {
  return [
    ...new Set([
      ...relations.primitives,
      ...relations.tied.flatMap(({ primitives }) => primitives),
    ]),
  ];
}

function cleanups(context: ChangeContext): Change[] {
  const {
    decision: { state },
    node,
  } = context;
  const failed = new Set(
    [...state.failCounts, ...state.failedOperations].map(
      ({ resource, node: place }) => `${plainId(resource)} ${place}`,
    ),
  );
  return primitivesOf(context).flatMap((id) => {
    const places = state.nodes
      .map(({ name }) => name)
      .filter((name) => failed.has(`${id} ${name}`));
    const here = node !== null && places.includes(node) ? [node] : [];
    const ordered = [...here, ...places.filter((name) => name !== node)];
    return ordered.map((place): Change => ({
      text: `Fix the cause, then clean up the failures of ${id} on ${place}`,
      command: `quorate resource cleanup ${id} --node ${place}`,
      edit: withoutFailures(id, place),
    }));
  });
}

function leftByMoves({ relations }: ChangeContext): Change[] {
  return relations.constraints
    .filter(({ id, element }) => element.name === "rsc_location" && MOVE_IDS.test(id))
    .map(({ id, resources }): Change => {
      const subject = resources[0] ?? relations.id;
      const kind = id.startsWith("cli-ban-") ? "the ban" : "the preference";
      return {
        text: `Remove ${kind} ${id} left by a move of ${subject}`,
        command: `quorate resource clear ${subject}`,
        edit: withoutConstraint(id),
      };
    });
}

/**
 * Suggests changes to the settings of the requested node and of the resource's current node. A
 * setting of the current node may keep the resource from leaving.
 */
function nodeSettings({ decision: { state }, relations, node }: ChangeContext): Change[] {
  const left = state.resources.flatMap(({ id, runningOn }) =>
    isPartOf(relations, id) ? runningOn : [],
  );
  return state.nodes
    .filter(({ name }) => node === null || name === node || left.includes(name))
    .flatMap((one): Change[] => [
      ...(one.standby || one.standbyOnFail
        ? [
            {
              text: `Take ${one.name} out of standby`,
              command: `quorate node online ${one.name}`,
              edit: withoutNodeAttribute(one.name, "standby"),
            },
          ]
        : []),
      ...(one.maintenance
        ? [
            {
              text: `Take ${one.name} out of maintenance`,
              command: `quorate node maintenance ${one.name} --off`,
              edit: withoutNodeAttribute(one.name, "maintenance"),
            },
          ]
        : []),
      ...(Object.keys(one.attributes).some((name) => name.startsWith("#health")) &&
      one.health !== "green"
        ? [
            {
              text: `Fix the problem that makes the health of ${one.name} ${one.health}`,
              command: null,
              edit: withoutHealth(one),
            },
          ]
        : []),
    ]);
}

function withoutHealth(node: NodeState): Edit {
  const names = Object.keys(node.attributes).filter((name) => name.startsWith("#health"));
  return (cib) =>
    names.reduce((changed, name) => withoutNodeAttribute(node.name, name)(changed), cib);
}

function resourceSettings({ cib, decision: { state }, relations }: ChangeContext): Change[] {
  const ids = [
    ...relations.chain,
    ...relations.primitives,
    ...relations.tied.flatMap(({ id, primitives }) => [id, ...primitives]),
  ];
  return [...new Set(ids)]
    .flatMap((id): Change[] => {
      const set = (name: string): string | null => writtenMeta(cib, id, name);
      const role = set("target-role");
      const wrong = role !== null && !/^(?:started|promoted|master)$/i.test(role);
      return [
        ...(wrong
          ? [
              {
                text: `Enable ${id} (its target-role is ${role})`,
                command: `quorate resource enable ${id}`,
                edit: withMeta(id, "target-role", null),
              },
            ]
          : []),
        ...(!readMeta("is-managed", set("is-managed"))
          ? [
              {
                text: `Make ${id} managed again (its is-managed is false)`,
                command: `quorate resource set-meta ${id} is-managed true`,
                edit: withMeta(id, "is-managed", "true"),
              },
            ]
          : []),
        ...(readMeta("maintenance", set("maintenance"))
          ? [
              {
                text: `Take ${id} out of maintenance`,
                command: `quorate resource set-meta ${id} maintenance false`,
                edit: withMeta(id, "maintenance", "false"),
              },
            ]
          : []),
      ];
    })
    .concat(
      defaultSettings(cib, {
        relations,
        disabled: state.resources.some(({ id, disabled }) => disabled && isPartOf(relations, id)),
      }),
    );
}

/**
 * Suggests setting a meta attribute on the resource itself, to override a value that comes from
 * rsc_defaults, a template or a rule.
 */
function defaultSettings(
  cib: Cib,
  { relations, disabled }: { readonly relations: Relations; readonly disabled: boolean },
): Change[] {
  const { id, chain, primitives } = relations;
  const defaults = child(child(cib.root, "configuration") ?? cib.root, "rsc_defaults");
  const set = (name: string): string | null => (defaults === null ? null : ownMeta(defaults, name));
  const role = set("target-role");
  return [
    ...(disabled &&
    [...chain, ...primitives].every((one) => writtenMeta(cib, one, "target-role") === null)
      ? [
          {
            text: `Enable ${id} (${role === null ? "its template or a rule sets target-role to Stopped" : `rsc_defaults set target-role to ${role}`})`,
            command: `quorate resource enable ${id}`,
            edit: withMeta(id, "target-role", "Started"),
          },
        ]
      : []),
    ...(!readMeta("is-managed", set("is-managed"))
      ? [
          {
            text: `Make ${id} managed (rsc_defaults set is-managed to false)`,
            command: `quorate resource set-meta ${id} is-managed true`,
            edit: withMeta(id, "is-managed", "true"),
          },
        ]
      : []),
    ...(readMeta("maintenance", set("maintenance"))
      ? [
          {
            text: `Take ${id} out of maintenance (set in rsc_defaults)`,
            command: `quorate resource set-meta ${id} maintenance false`,
            edit: withMeta(id, "maintenance", "false"),
          },
        ]
      : []),
  ];
}

function clusterSettings({ cib, decision: { state, warnings } }: ChangeContext): Change[] {
  const { options } = state;
  return [
    ...(readClusterOption("maintenance-mode", options["maintenance-mode"])
      ? [option(cib, "maintenance-mode", "Take the cluster out of maintenance")]
      : []),
    ...(readClusterOption("stop-all-resources", options["stop-all-resources"])
      ? [option(cib, "stop-all-resources", "Allow resources to run again")]
      : []),
    ...(warnings.includes(NO_FENCE_DEVICE_WARNING)
      ? [
          {
            text: "Configure a fence device: while fencing is enabled, no resource starts without one",
            command: null,
            edit: withFenceDevice,
          },
        ]
      : []),
  ];
}

/** Returns a change that sets a boolean cluster option to false. */
function option(cib: Cib, name: string, text: string): Change {
  const config = child(child(cib.root, "configuration") ?? cib.root, "crm_config");
  const pairs = (config?.children ?? []).flatMap((set) =>
    set.children.filter((pair) => attribute(pair, "name") === name),
  );
  // With several values, the command might not change the one that applies
  const command = pairs.length === 1 ? `quorate property set ${name}=false` : null;
  return { text: `${text} (option ${name})`, command, edit: withOption(name, "false") };
}

function tickets({ cib, relations }: ChangeContext): Change[] {
  const states = new Map(
    (child(child(cib.root, "status") ?? cib.root, "tickets")?.children ?? []).map((state) => [
      attribute(state, "id"),
      state,
    ]),
  );
  const named = relations.constraints.flatMap(({ element }) =>
    element.name === "rsc_ticket" ? (attribute(element, "ticket") ?? []) : [],
  );
  return [...new Set(named)].flatMap((ticket): Change[] => {
    const state = states.get(ticket);
    const granted = state !== undefined && isTrue(attribute(state, "granted"));
    if (granted && !isTrue(attribute(state, "standby"))) return [];
    return [
      {
        text: granted
          ? `Take ticket ${ticket} out of standby`
          : `Grant ticket ${ticket} to this site`,
        command: null,
        edit: withTicket(ticket),
      },
    ];
  });
}

function thresholds(context: ChangeContext): Change[] {
  const {
    decision: { state },
    node,
  } = context;
  return primitivesOf(context).flatMap((id) => {
    const reached = state.failCounts.filter(
      ({ resource, node: place, count, migrationThreshold }) =>
        plainId(resource) === id &&
        (node === null || place === node) &&
        migrationThreshold > 0 &&
        migrationThreshold < INFINITY &&
        count >= migrationThreshold &&
        count < INFINITY,
    );
    return reached.slice(0, 1).map(({ count, migrationThreshold }): Change => ({
      text: `Raise the migration-threshold of ${id} from ${migrationThreshold} to ${count + 1}`,
      command: `quorate resource set-meta ${id} migration-threshold ${count + 1}`,
      edit: withMeta(id, "migration-threshold", String(count + 1)),
    }));
  });
}

function preferredTags({ cib, relations: { chain } }: ChangeContext): Change[] {
  return chain.flatMap((id): Change[] => {
    const tag = writtenMeta(cib, id, PREFER_TAG) ?? "";
    if (tag === "") return [];
    return [
      {
        text: `Remove the tag preference of ${id} (its ${PREFER_TAG} is ${tag})`,
        command: `quorate resource set-meta ${id} ${PREFER_TAG} ""`,
        edit: withMeta(id, PREFER_TAG, ""),
      },
    ];
  });
}

/** Suggests raising clone-max if all existing instances are assigned to other nodes. */
function instanceCounts({ cib, decision, relations, node }: ChangeContext): Change[] {
  const clone = relations.chain.find((id) => writtenMeta(cib, id, "clone-max") !== null);
  const own = decision.assignments.filter(({ resource }) => isPartOf(relations, resource));
  const max = clone === undefined ? 0 : Number(writtenMeta(cib, clone, "clone-max"));
  if (
    clone === undefined ||
    (node === null && max > 0) ||
    (node !== null && own.some(({ to }) => to === node))
  )
    return [];
  return [
    {
      text: `Allow ${clone} one more instance (its clone-max is ${max})`,
      command: `quorate resource set-meta ${clone} clone-max ${max + 1}`,
      edit: withMeta(clone, "clone-max", String(max + 1)),
    },
  ];
}

export function capacities({ cib, decision, relations, node }: ChangeContext): Change[] {
  return decision.state.nodes
    .filter(({ name }) => node === null || name === node)
    .flatMap(({ name }) => {
      const shortages = shortagesOn(cib, decision, {
        primitives: relations.primitives,
        node: name,
      });
      if (shortages.length === 0) return [];
      const missing = shortages
        .map(({ amount, needs, left }) => `${needs - left} more ${amount}`)
        .join(" and ");
      const known = shortages
        .map(
          ({ amount, needs, left, offers }) =>
            `it has ${offers} ${amount}, ${left} free, and ${relations.id} needs ${needs}`,
        )
        .join("; ");
      const edits = shortages.map(({ amount, needs, left, offers }) =>
        withCapacity(name, amount, offers + needs - left),
      );
      return [
        {
          text: `Give ${name} ${missing}, or free that much on it (${known})`,
          command: null,
          edit: (given: Cib) => edits.reduce((changed, edit) => edit(changed), given),
        },
      ];
    });
}

export function absences({ decision: { state }, node }: ChangeContext): Change[] {
  const chosen = state.nodes.filter(({ name }) => node === null || name === node);
  return [
    ...(state.haveQuorum
      ? []
      : [{ text: "Bring back enough nodes for quorum", command: null, edit: withQuorum }]),
    ...chosen
      .filter(({ unclean, online }) => !unclean && !online)
      .map(({ name }): Change => ({
        text: `Start the cluster services on ${name}`,
        command: null,
        edit: withNodeUp(name, true),
      })),
    ...chosen
      .filter(({ shutdown, online }) => shutdown && online)
      .map(({ name }): Change => ({
        text: `Start the cluster services on ${name} again after its shutdown completes`,
        command: null,
        edit: withNodeUp(name, true),
      })),
    ...chosen
      .filter(({ unclean }) => unclean)
      .map(({ name }): Change => ({
        text: `Bring ${name} back: it must be fenced and then restarted`,
        command: null,
        edit: withNodeUp(name, true),
      })),
    ...state.nodes
      .filter(({ unclean, name }) => unclean && name !== node)
      .map(({ name }): Change => ({
        text: `Make sure that ${name} is off, and confirm it`,
        command: `quorate fence confirm ${name}`,
        edit: withNodeDown(name),
      })),
    ...chosen
      .filter(({ pending }) => pending)
      .map(({ name }): Change => ({
        text: `Wait for ${name} to finish joining the cluster`,
        command: null,
        edit: withNodeUp(name, false),
      })),
  ];
}

/**
 * Returns a meta attribute set on the resource itself. Sets with rules are ignored, because a
 * conditional value is not a simple setting to change.
 */
export function writtenMeta({ root }: Cib, resource: string, name: string): string | null {
  const resources = child(child(root, "configuration") ?? root, "resources");
  const element = resources === null ? undefined : pathTo(resources, resource)?.at(-1);
  return element === undefined ? null : ownMeta(element, name);
}
