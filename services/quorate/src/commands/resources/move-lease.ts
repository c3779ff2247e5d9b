/** Holds a leased move constraint: sets it, renews it and removes it. */
import {
  type Cib,
  type MoveSpec,
  leasedConstraint,
  leasedMoves,
  makeElement,
  moveId,
  putConstraint,
  serializeXml,
} from "@quorate/cib";
import { type Cli, CommandFailure, EXIT, fetchCib, pollUntil } from "@quorate/cli";

const LEASE_MS = 60_000;
const SKEW_MS_MAX = 15_000;
/** Outlasts the election of a DC. */
const RELEASE_SECONDS = 10;

export class MoveLease {
  readonly #cli: Cli;
  readonly #move: Omit<MoveSpec, "endMs">;
  #renewAtMs = Number.NEGATIVE_INFINITY;

  constructor(cli: Cli, move: Omit<MoveSpec, "endMs">) {
    this.#cli = cli;
    this.#move = move;
  }

  isHeldIn({ root }: Cib): boolean {
    return leasedMoves(root).some(({ id }) => id === moveId(this.#move));
  }

  /** Sets the constraint, unless half of its lease remains. */
  async hold({ root }: Cib): Promise<void> {
    const { environment } = this.#cli;
    const nowMs = environment.wallMs();
    if (nowMs < this.#renewAtMs) return;
    const operation = putConstraint(root, leasedConstraint(this.#move, nowMs + LEASE_MS));
    await (await this.#cli.client()).cibApply(operation, environment.user);
    this.#renewAtMs = nowMs + LEASE_MS / 2;
  }

  /** Only warns if the constraint is needed or the cluster is silent, as the lease ends by itself. */
  async release(isNeeded: (cib: Cib) => boolean): Promise<void> {
    const { environment } = this.#cli;
    const client = await this.#cli.client();
    const id = moveId(this.#move);
    const xml = serializeXml(makeElement("rsc_location", { id }));
    const remove = async (): Promise<boolean> => {
      const cib = await fetchCib(client, { latest: true });
      if (!this.isHeldIn(cib)) return true;
      if (isNeeded(cib)) return false;
      await client.cibApply({ kind: "delete", section: "constraints", xml }, environment.user);
      return true;
    };
    if ((await pollUntil(remove, { seconds: RELEASE_SECONDS })) !== true)
      environment.writeError(`warning: ${id} remains for up to a minute\n`);
  }
}

/** The command's clock sets the end of a lease, and the DC's clock judges it. */
export async function refuseClockSkew(cli: Cli): Promise<void> {
  const { atMs } = await (await cli.client()).status();
  const skewMs = Math.abs(cli.environment.wallMs() - atMs);
  if (skewMs <= SKEW_MS_MAX) return;
  const skew = `this machine's clock differs from the cluster's by ${Math.round(skewMs / 1_000)} s`;
  throw new CommandFailure(EXIT.unsafe, `${skew}. Correct it, or run the command on a node`);
}
