/** Collects the intents that bring generated resources and constraints into a live CIB. */
import {
  type XmlElement,
  attribute,
  definitionsOf,
  findById,
  findResource,
  plainParameters,
} from "@quorate/cib";
import type { Intent, Statement } from "@quorate/operations";

export interface SitePlan {
  readonly intents: readonly Intent[];
  /** The differences from the description that remain. */
  readonly kept: readonly string[];
  /** The changes that the user must confirm, because a mistake in them can fence a healthy node. */
  readonly risks: readonly string[];
  /** The reasons why the description cannot be applied. */
  readonly obstacles: readonly string[];
}

export interface Difference {
  readonly name: string;
  /** Null if the cluster's resource lacks the parameter. */
  readonly live: string | null;
  readonly wanted: string;
}

export class SiteDraft {
  /** The live CIB. */
  readonly root: XmlElement;
  /** These follow all definitions. */
  readonly intents: Intent[] = [];
  readonly kept: string[] = [];
  readonly risks: string[] = [];
  readonly obstacles: string[] = [];
  readonly #statements: Statement[] = [];

  constructor(root: XmlElement) {
    this.root = root;
  }

  /** The change fails if the element's id is taken. */
  define(element: XmlElement): void {
    this.#statements.push({ kind: "define", element, word: { text: element.name, place: null } });
  }

  /** Adds a location constraint, or corrects its node. Its score stays. */
  placeOnNode(constraint: XmlElement): void {
    const [id, node] = [idOf(constraint), attribute(constraint, "node")];
    const live = findById(this.root, id);
    if (live === null) return this.define(constraint);
    if ((attribute(live, "node") ?? node) === node) return;
    this.intents.push({ kind: "update-constraint", id, settings: new Map([["node", node]]) });
  }

  liveParameters(id: string): ReadonlyMap<string, string> {
    const live = findResource(this.root, id)!;
    return new Map(
      Object.entries(plainParameters(this.root, [...definitionsOf(this.root, [live]), live])),
    );
  }

  /** Compares the parameters of a generated primitive with those of the live one. */
  differences(primitive: XmlElement): readonly Difference[] {
    const live = this.liveParameters(idOf(primitive));
    return Object.entries(plainParameters(this.root, [primitive]))
      .map(([name, wanted]) => ({ name, live: live.get(name) ?? null, wanted }))
      .filter((one) => one.live !== one.wanted);
  }

  setParameters(id: string, differences: readonly Difference[]): void {
    if (differences.length === 0) return;
    const settings = new Map(differences.map(({ name, wanted }) => [name, wanted]));
    this.intents.push({ kind: "set", resources: [id], set: "instance_attributes", settings });
  }

  finish(): SitePlan {
    const { kept, risks, obstacles } = this;
    const definitions: Intent = { kind: "define", statements: this.#statements, mode: "create" };
    return { intents: [definitions, ...this.intents], kept, risks, obstacles };
  }
}

export function idOf(element: XmlElement): string {
  return attribute(element, "id") ?? "";
}
