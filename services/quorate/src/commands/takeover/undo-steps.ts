/** The steps from Quorate back to Pacemaker. */
import { type Cib, type XmlElement, attribute, child, equalElements } from "@quorate/cib";
import { CommandFailure, EXIT } from "@quorate/cli";
import {
  type Journal,
  type UndoStep,
  handBackDocuments,
  hasReached,
  undoObstacles,
} from "@quorate/setup";
import { preflightNeeds } from "@quorate/health";
import { unitsOf } from "../bootstrap/systemd-units.ts";
import { pacemakerOf, quorateOf, rootOf } from "./cluster-managers.ts";
import type { Handover } from "./handover.ts";
import { NodeFailure, type NodeSession, nullIfNodeFailure } from "./node-session.ts";
import type { Step } from "./run-steps.ts";
import {
  awaitIdle,
  copyAttributes,
  hold,
  isInMaintenance,
  release,
  requireUnchanged,
  takeSnapshot,
  unsafe,
} from "./shared-steps.ts";
import { requireNoPacemaker } from "./takeover-steps.ts";

const UNITS = unitsOf({ witness: false }).join(" ");
const RESTART = `On every node, run: systemctl enable --now ${UNITS}`;

export function undoSteps(handover: Handover): Readonly<Record<UndoStep, Step>> {
  const [pacemaker, quorate] = [pacemakerOf(handover), quorateOf(handover)];
  return {
    "hold-quorate": {
      title: "Putting Quorate into maintenance mode",
      run: () => hold(handover, quorate),
    },
    "save-quorate": {
      title: "Saving the CIB and the node attributes",
      async run(journal) {
        const now = await takeSnapshot(handover, quorate);
        const handBack = await acceptedDocument(handover, await quorate.parse(now.cib), journal);
        // Quorate may have only some of Pacemaker's attributes so far
        const isCopied = hasReached(journal, "release-quorate") || journal.snapshot === null;
        return { handBack, snapshot: isCopied ? now : { ...journal.snapshot, cib: now.cib } };
      },
    },
    "stop-quorate": {
      title: "Stopping and disabling Quorate",
      async run({ handBack, snapshot }) {
        await handover.onAll(async (node) => {
          if (handBack === null) {
            if (await isManagedBy(handover, node)) throw unsafe(`${node.name} manages resources`);
          } else if ((await node.call("state")).quorate) {
            await requireUnchanged(quorate, node, { saved: snapshot, advice: RESTART });
          }
        });
        await handover.onAll((node) => node.call("stopQuorate"));
      },
    },
    "restore-files": {
      title: "Restoring Pacemaker's files and setting Quorate's aside",
      async run({ handBack, nodes }) {
        if (handBack !== null) await requireNoPacemaker(handover);
        const running = (await handover.states()).find((state) => state.quorate);
        if (running !== undefined) throw unsafe(`Quorate runs on ${running.name}: stop it there`);
        await handover.onAll(async (node) => {
          await node.call("retireQuorateFiles");
          if (handBack !== null) await node.call("writePacemakerCib", handBack);
          const names = nodes.find(({ name }) => name === node.name)?.automaticPackages ?? [];
          await node.call("markPackages", { mark: "auto", names });
        });
      },
    },
    "start-pacemaker": {
      title: "Starting Corosync and Pacemaker, and probing the resources",
      async run({ nodes }) {
        await handover.onAll((node) =>
          node.call("startOldStack", nodes.find(({ name }) => name === node.name)?.units ?? []),
        );
        await awaitIdle(handover, pacemaker);
      },
    },
    "copy-to-pacemaker": {
      title: "Restoring node attributes and promotion scores",
      run: (journal) => copyAttributes(handover, pacemaker, journal),
    },
    "release-pacemaker": {
      title: "Leaving maintenance mode, if Pacemaker would change nothing",
      async run({ maintenance, snapshot, handBack }) {
        const outgoing = handBack === null ? pacemaker : quorate;
        const saved = snapshot === null ? null : await outgoing.parse(snapshot.cib);
        await release(handover, pacemaker, { maintenance, saved });
      },
    },
  };
}

/** True if Quorate on this node has the cluster's resources and is not in maintenance mode. */
export async function isManagedBy(handover: Handover, node: NodeSession): Promise<boolean> {
  if (!(await node.call("state")).quorate) return false;
  const live = await quorateOf(handover).read(node).catch(nullIfNodeFailure);
  return live !== null && sectionOf(live.cib, "resources").length > 0 && !isInMaintenance(live.cib);
}

/**
 * True if Quorate on this node has other resources or constraints than Pacemaker had, so that
 * Pacemaker's own CIB is out of date.
 */
export async function isReconfigured(
  handover: Handover,
  node: NodeSession,
  { original }: Journal,
): Promise<boolean> {
  if (original === null || !(await node.call("state")).quorate) return false;
  const live = await quorateOf(handover).read(node).catch(nullIfNodeFailure);
  if (live === null || sectionOf(live.cib, "resources").length === 0) return false;
  const before = await pacemakerOf(handover).parse(original);
  return ["resources", "constraints"].some((name) => {
    const [now, then] = [sectionOf(live.cib, name), sectionOf(before, name)];
    return now.length !== then.length || now.some((one, at) => !equalElements(one, then[at]!));
  });
}

/**
 * Converts Quorate's CIB into a document that the Pacemaker of every node accepts. Changes nothing.
 * @throws CommandFailure if Pacemaker could not run this cluster
 */
export async function acceptedDocument(
  handover: Handover,
  cib: Cib,
  { original }: Journal,
): Promise<string> {
  await handover.onAll((node) => node.call("pacemakerVersion"));
  const obstacles = [
    ...undoObstacles(cib, await pacemakerOf(handover).major()).map(
      ({ text, remedy }) => `${text}: ${remedy}`,
    ),
    ...(await armedWatchdogs(handover)),
    ...changedMembers(handover, cib),
    ...(await missingFiles(handover, cib)),
  ];
  if (obstacles.length > 0) {
    throw unsafe(["Pacemaker cannot run this cluster:", ...obstacles].join("\n  "));
  }
  let refusal = "";
  for (const document of handBackDocuments(cib, rootOf(original ?? ""))) {
    try {
      await handover.onAll((node) => node.call("pacemakerPlan", document));
      return document;
    } catch (error) {
      if (!(error instanceof NodeFailure)) throw error;
      refusal = error.message;
    }
  }
  throw new CommandFailure(EXIT.badData, `Pacemaker does not accept the CIB. ${refusal}`);
}

async function armedWatchdogs(handover: Handover): Promise<readonly string[]> {
  const remedy = "run `quorate node stop` there, disable quorate-watchdog and start the node again";
  return (await handover.states())
    .filter(({ watchdog }) => watchdog)
    .map(({ name }) => `the watchdog of ${name} is armed: ${remedy}`);
}

function changedMembers({ nodes }: Handover, cib: Cib): readonly string[] {
  const before = nodes.map(({ name }) => name).toSorted();
  const now = sectionOf(cib, "nodes").map((node) => attribute(node, "uname") ?? "");
  if (now.toSorted().join() === before.join()) return [];
  return [`Corosync knows the nodes ${before.join(", ")}: restore exactly these members`];
}

/** An agent counts as missing only if no node has it, because a resource may be kept off some. */
async function missingFiles(handover: Handover, cib: Cib): Promise<readonly string[]> {
  const agents = preflightNeeds(cib, [])
    .agents.filter(({ standard }) => standard === "ocf")
    .map(({ provider, type }) => `/usr/lib/ocf/resource.d/${provider ?? ""}/${type}`);
  const missing = await handover.onAll(async (node) => {
    return { name: node.name, ...(await node.call("missingForPacemaker", agents)) };
  });
  return [
    ...missing.flatMap(({ name, stack }) => stack.map((file) => `${name} lacks ${file}`)),
    ...[...new Set(agents)]
      .filter((file) => missing.every((node) => node.agents.includes(file)))
      .map((file) => `no node has ${file}: install the agent there, or use another`),
  ];
}

function sectionOf({ root }: Cib, name: string): readonly XmlElement[] {
  return child(child(root, "configuration") ?? root, name)?.children ?? [];
}
