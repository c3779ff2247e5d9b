/** The steps from Pacemaker to Quorate. */
import { attribute, serializeCib } from "@quorate/cib";
import type { TakeoverStep } from "@quorate/setup";
import { cibNodes } from "../import/initial-cib.ts";
import { pacemakerOf, quorateOf } from "./cluster-managers.ts";
import type { Handover } from "./handover.ts";
import type { NodeSession } from "./node-session.ts";
import type { Step } from "./run-steps.ts";
import {
  awaitIdle,
  copyAttributes,
  hold,
  release,
  requireUnchanged,
  takeSnapshot,
  unsafe,
} from "./shared-steps.ts";

const START_AGAIN = "Undo the takeover, then begin again";

export function takeoverSteps(handover: Handover): Readonly<Record<TakeoverStep, Step>> {
  const [pacemaker, quorate] = [pacemakerOf(handover), quorateOf(handover)];
  return {
    "hold-pacemaker": {
      title: "Putting Pacemaker into maintenance mode",
      run: () => hold(handover, pacemaker),
    },
    "save-pacemaker": {
      title: "Saving the CIB and the node attributes",
      async run() {
        const snapshot = await takeSnapshot(handover, pacemaker);
        return { snapshot, original: snapshot.cib };
      },
    },
    "write-files": {
      title: "Writing Quorate's configuration",
      async run({ original, key, nodes }) {
        const cib = serializeCib(await pacemaker.parse(original ?? ""));
        const { address = [] } = handover.options;
        await handover.onAll(async (node) => {
          await node.call("writeQuorateFiles", { node: node.name, cib, key, address });
          const names = nodes.find(({ name }) => name === node.name)?.automaticPackages ?? [];
          await node.call("markPackages", { mark: "manual", names });
        });
      },
    },
    "stop-pacemaker": {
      title: "Stopping and masking Pacemaker, Corosync and pcsd",
      async run({ snapshot: saved }) {
        await handover.onAll(async (node) => {
          if (!(await node.call("state")).pacemaker) return;
          await requireUnchanged(pacemaker, node, { saved, advice: START_AGAIN });
        });
        // If all nodes stop at once, one may wait for a DC that has already gone
        for (const node of await withDcLast(handover)) await node.call("stopPacemaker");
        await handover.onAll((node) => node.call("maskOldStack"));
      },
    },
    "start-quorate": {
      title: "Starting Quorate and probing the resources",
      async run() {
        await requireNoPacemaker(handover);
        const unmasked = (await handover.states()).find((state) => !state.isPacemakerMasked);
        if (unmasked !== undefined) {
          const why = `Pacemaker was unmasked on ${unmasked.name}, so the saved CIB may be outdated`;
          throw unsafe(`${why}. ${START_AGAIN}`);
        }
        await handover.onAll((node) => node.call("startQuorate"));
        await awaitIdle(handover, quorate);
      },
    },
    "copy-to-quorate": {
      title: "Restoring node attributes and promotion scores",
      run: (journal) => copyAttributes(handover, quorate, journal),
    },
    "release-quorate": {
      title: "Leaving maintenance mode, if Quorate would change nothing",
      async run({ maintenance, original }) {
        await requireNoPacemaker(handover);
        const saved = await pacemaker.parse(original ?? "");
        await release(handover, quorate, { maintenance, saved });
      },
    },
  };
}

export async function requireNoPacemaker(handover: Handover): Promise<void> {
  const running = (await handover.states()).filter((state) => state.pacemaker);
  if (running.length === 0) return;
  const names = running.map(({ name }) => name).join(", ");
  throw unsafe(
    `Pacemaker has been started again on ${names}. Put it into maintenance mode, so that it ` +
      "leaves the resources running, then stop it there, and only then mask it",
  );
}

/** Returns all nodes, with Pacemaker's DC at the end, so that stopping them causes no election. */
async function withDcLast(handover: Handover): Promise<readonly NodeSession[]> {
  const states = await handover.states();
  const running = handover.nodes.find((_, at) => states[at]!.pacemaker);
  if (running === undefined) return handover.nodes;
  const { cib } = await pacemakerOf(handover).read(running);
  const dc = cibNodes(cib).find(({ id }) => id === attribute(cib.root, "dc-uuid"))?.name;
  return handover.nodes.toSorted((a, b) => Number(a.name === dc) - Number(b.name === dc));
}
