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
import { type Cli, fetchCib, pollUntil } from "@quorate/cli";

const LEASE_MS = 60_000;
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

  /** Only warns if the cluster does not answer, because the lease ends by itself. */
  async release(): Promise<void> {
    const { environment } = this.#cli;
    const client = await this.#cli.client();
    const id = moveId(this.#move);
    const xml = serializeXml(makeElement("rsc_location", { id }));
    const remove = async (): Promise<true> => {
      if (this.isHeldIn(await fetchCib(client, { latest: true })))
        await client.cibApply({ kind: "delete", section: "constraints", xml }, environment.user);
      return true;
    };
    if ((await pollUntil(remove, { seconds: RELEASE_SECONDS })) === null)
      environment.writeError(`warning: cannot remove ${id}; it expires within a minute\n`);
  }
}
