/** Shows an action's preview, and applies the action if the user confirms that preview. */
import type { Action, ActionPreview } from "@quorate/client";
import type { VNode } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { commandLine } from "../../src/model/command-line.ts";
import { Loading, Notice } from "../components/states.tsx";
import { Command } from "../components/text.tsx";
import { type ApiError, post } from "../state/api.ts";
import { type Proposal, useCluster } from "../state/cluster.ts";
import { titleOf } from "./action-text.ts";
import { MoveOptions } from "./move-options.tsx";
import { Preview } from "./preview.tsx";

type Phase =
  | { readonly name: "previewing" }
  | { readonly name: "ready" | "applying"; readonly preview: ActionPreview }
  | { readonly name: "failed"; readonly title: string; readonly message: string };

export function ActionDialog({
  proposal,
  onClose,
}: {
  proposal: Proposal;
  onClose: () => void;
}): VNode {
  const { announce } = useCluster();
  const dialog = useRef<HTMLDialogElement>(null);
  const [action, setAction] = useState(proposal.action);
  const [phase, setPhase] = useState<Phase>({ name: "previewing" });
  const [isChecked, setChecked] = useState(false);
  const needsCheck = action.kind === "confirm-fence";
  const isApplying = phase.name === "applying";

  useLayoutEffect(() => dialog.current?.showModal(), []);
  useEffect(() => {
    let isCurrent = true;
    post<ActionPreview>("preview", action).then(
      (preview) => isCurrent && setPhase({ name: "ready", preview }),
      ({ message }: ApiError) =>
        isCurrent && setPhase({ name: "failed", title: "This action is not possible", message }),
    );
    return () => void (isCurrent = false);
  }, [action]);

  function previewAgain(changed: Action): void {
    setPhase({ name: "previewing" });
    setChecked(false);
    setAction({ ...changed });
  }

  async function apply(): Promise<void> {
    if (phase.name !== "ready") return;
    setPhase({ ...phase, name: "applying" });
    try {
      await post("apply", { action, fingerprint: phase.preview.fingerprint });
      announce(`Applied: ${titleOf(action)}`);
      // After Escape, the user has gone on to something else
      if (dialog.current?.open !== true) return;
      dialog.current.close();
      if (proposal.next !== undefined) location.assign(proposal.next);
    } catch (error) {
      const failure = error as ApiError;
      setPhase({ name: "failed", title: failureTitle(failure), message: failure.message });
      if (dialog.current?.open !== true) announce(failureTitle(failure));
    }
  }

  return (
    <dialog ref={dialog} aria-labelledby="action-title" onClose={onClose}>
      <h2 id="action-title" tabIndex={-1} autofocus>
        {titleOf(action)}
      </h2>
      {(action.kind === "move" || action.kind === "ban") && (
        <fieldset class="row" disabled={isApplying}>
          <MoveOptions action={action} onChange={previewAgain} />
        </fieldset>
      )}
      {action.kind === "revert" && (
        <label>
          <input
            type="checkbox"
            disabled={isApplying}
            checked={action.withAccess === true}
            onChange={() => previewAgain({ ...action, withAccess: action.withAccess !== true })}
          />{" "}
          Also restore the users and roles (<code>--access</code>)
        </label>
      )}
      <div class="stack" aria-live="polite">
        {phase.name === "previewing" && <Loading what="the preview" />}
        {"preview" in phase && <Preview {...phase.preview} />}
        {phase.name === "failed" && (
          <Notice tone="critical" title={phase.title} messages={[phase.message]}>
            <button type="button" onClick={() => previewAgain(action)}>
              Preview again
            </button>
          </Notice>
        )}
      </div>
      <div>
        <h3>Command line</h3>
        <Command line={commandLine(action, proposal.privateNames)} />
      </div>
      {needsCheck && (
        <Notice tone="warning" title="If the node still runs, this can destroy data">
          <label>
            <input type="checkbox" checked={isChecked} onChange={() => setChecked(!isChecked)} /> I
            have checked that {action.node} has no power
          </label>
        </Notice>
      )}
      <div class="actions">
        <button type="button" disabled={isApplying} onClick={() => dialog.current?.close()}>
          Cancel
        </button>
        <button
          type="button"
          class="primary"
          disabled={phase.name !== "ready" || (needsCheck && !isChecked)}
          onClick={apply}
        >
          {isApplying ? "Applying…" : "Apply"}
        </button>
      </div>
    </dialog>
  );
}

function failureTitle({ code, status }: ApiError): string {
  if (code === "QUORATE_CIB_STALE") return "The preview is out of date";
  const isRefused = status >= 400 && status < 500;
  return isRefused ? "The action was refused" : "The action may or may not have been applied";
}
