/** The buttons that pause, resume and abort a run, each after a confirmation. */
import type { RunControl } from "@quorate/client";
import type { VNode } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { isControlOffered } from "../../src/model/offered-actions.ts";
import type { RunProgress } from "../../src/model/run-progress.ts";
import { Notice } from "../components/states.tsx";
import { Command } from "../components/text.tsx";
import { type ApiError, post } from "../state/api.ts";
import { useCluster } from "../state/cluster.ts";

const TEXTS: Readonly<Record<RunControl, readonly [label: string, effect: string]>> = {
  pause: ["Pause", "A node that is already drained is finished. No other node is begun."],
  resume: ["Resume", "The run continues, and takes the remaining nodes down one at a time."],
  abort: [
    "Abort",
    "A step in progress ends first. Then the drained node may run resources again, and the other nodes are left as they are.",
  ],
};

const DATABASE_EFFECTS: Readonly<Partial<Record<RunControl, string>>> = {
  resume: "The run continues, and repeats the work that it had not finished.",
  abort: "The step in progress is ended. Then the run undoes its steps, as far as it can.",
};

export function RunControls({ progress }: { progress: RunProgress }): VNode {
  const { session, overview, isDisconnected } = useCluster();
  const [asked, ask] = useState<RunControl | null>(null);
  const offered = progress.controls.filter((one) => isControlOffered(one, progress.kind, session));
  return (
    <>
      {offered.map((control) => (
        <button
          type="button"
          disabled={isDisconnected || !overview.haveQuorum}
          onClick={() => ask(control)}
        >
          {TEXTS[control][0]}
        </button>
      ))}
      {asked && <Confirmation progress={progress} control={asked} onClose={() => ask(null)} />}
    </>
  );
}

function Confirmation(props: {
  progress: RunProgress;
  control: RunControl;
  onClose: () => void;
}): VNode {
  const { progress, control, onClose } = props;
  const dialog = useRef<HTMLDialogElement>(null);
  const [failure, setFailure] = useState("");
  const [label, usual] = TEXTS[control];
  const effect = progress.kind === "database" ? DATABASE_EFFECTS[control] : usual;
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const apply = (): Promise<void> =>
    post("run", { control }).then(
      () => dialog.current?.close(),
      ({ message }: ApiError) => setFailure(message),
    );
  return (
    <dialog ref={dialog} aria-labelledby="control-title" onClose={onClose}>
      <h2 id="control-title" tabIndex={-1} autofocus>
        {label} the {progress.title.toLowerCase()}
      </h2>
      <p>{effect}</p>
      {failure && (
        <Notice tone="critical" title="The order was not confirmed" messages={[failure]} />
      )}
      <div>
        <h3>Command line</h3>
        <Command line={`${progress.command} ${control}`} />
      </div>
      <div class="actions">
        <button type="button" onClick={() => dialog.current?.close()}>
          Cancel
        </button>
        <button
          type="button"
          class="primary"
          disabled={!progress.controls.includes(control)}
          onClick={apply}
        >
          Apply
        </button>
      </div>
    </dialog>
  );
}
