/**
 * Positions the actions of a transition graph so that every arrow points down. This file first
 * removes the arrows that other arrows already imply. The dagre library then lays out each
 * connected component, and this file packs the components into rows.
 */
import dagre from "@dagrejs/dagre";
import type { ActionId, Graph } from "@quorate/transition";

export interface Place {
  /** The centre of the box. */
  readonly x: number;
  readonly y: number;
}

export interface Layout {
  readonly width: number;
  readonly height: number;
  readonly places: ReadonlyMap<ActionId, Place>;
  /**
   * The arrows to draw, without those that other arrows already imply. An arrow's points run from
   * the earlier action to the later one.
   */
  readonly arrows: readonly {
    readonly from: ActionId;
    readonly to: ActionId;
    readonly points: readonly Place[];
  }[];
}

export interface BoxSizes {
  width(id: ActionId): number;
  readonly height: number;
  readonly columnGap: number;
  readonly layerGap: number;
  readonly margin: number;
}

/**
 * The maximum width of a row of connected components. A single component that is wider gets a row
 * of its own.
 */
const PREFERRED_WIDTH = 1200;

type Inputs = readonly (readonly ActionId[])[];

export function layoutGraph(graph: Graph, sizes: BoxSizes): Layout {
  const inputs = withoutImplied(orderOf(graph));
  return pack(
    componentsOf(inputs).map((ids) => layoutComponent(ids, inputs, sizes)),
    sizes,
  );
}

/**
 * Splits the graph into connected components, largest first. Most probes have no dependencies, so
 * each is a component by itself.
 */
function componentsOf(inputs: Inputs): readonly (readonly ActionId[])[] {
  const neighbours = inputs.map((list) => [...list]);
  inputs.forEach((list, id) => list.forEach((input) => neighbours[input]!.push(id)));
  const seen = new Set<ActionId>();
  const components = inputs.flatMap((_, start) => {
    if (seen.has(start)) return [];
    const component = new Set([start]);
    for (const id of component) for (const next of neighbours[id]!) component.add(next);
    for (const id of component) seen.add(id);
    return [[...component].sort((a, b) => a - b)];
  });
  return components.sort((a, b) => b.length - a.length);
}

/** Lays out one connected component, with no margin around it. */
function layoutComponent(ids: readonly ActionId[], inputs: Inputs, sizes: BoxSizes): Layout {
  const graph = new dagre.graphlib.Graph();
  graph.setGraph({ nodesep: sizes.columnGap, ranksep: sizes.layerGap, ranker: "tight-tree" });
  for (const id of ids) graph.setNode(`${id}`, { width: sizes.width(id), height: sizes.height });
  const edges = ids.flatMap((to) => inputs[to]!.map((from) => ({ from, to })));
  for (const { from, to } of edges) graph.setEdge(`${from}`, `${to}`, {});
  dagre.layout(graph);
  const centre = (id: ActionId): Place => graph.node(`${id}`) as Place;
  const arrows = edges.map(({ from, to }) => {
    const { points } = graph.edge(`${from}`, `${to}`) as { points: readonly Place[] };
    // dagre returns an arrow's points alternately between two rows of boxes and within a row. Keep
    // only the points within a row
    const bends = points.slice(1, -1).filter((_, index) => index % 2 === 1);
    return { from, to, points: [centre(from), ...bends, centre(to)] };
  });
  const { width, height } = graph.graph() as Pick<Layout, "width" | "height">;
  return { width, height, places: new Map(ids.map((id) => [id, centre(id)])), arrows };
}

function pack(components: readonly Layout[], { margin, columnGap, layerGap }: BoxSizes): Layout {
  const limit = Math.max(PREFERRED_WIDTH, ...components.map(({ width }) => width + margin));
  const places = new Map<ActionId, Place>();
  const arrows: Layout["arrows"][number][] = [];
  let [left, top, right, bottom] = [margin, margin, margin, margin];
  for (const component of components) {
    if (left > margin && left + component.width > limit) [left, top] = [margin, bottom + layerGap];
    const shift = ({ x, y }: Place): Place => ({ x: x + left, y: y + top });
    for (const [id, place] of component.places) places.set(id, shift(place));
    for (const arrow of component.arrows)
      arrows.push({ ...arrow, points: arrow.points.map(shift) });
    right = Math.max(right, left + component.width);
    bottom = Math.max(bottom, top + component.height);
    left += component.width + columnGap;
  }
  return { width: right + margin, height: bottom + margin, places, arrows };
}

/**
 * The maximum number of actions for which redundant arrows are removed. A larger graph is
 * unreadable anyway.
 */
const REDUCE_MAX = 3_000;

interface Order {
  readonly inputs: readonly (readonly ActionId[])[];
  /** All actions, ordered so that each comes after the actions that it depends on. */
  readonly sequence: readonly ActionId[];
}

/** Sorts the actions topologically. A dependency that would form a cycle is dropped. */
function orderOf({ actions }: Graph): Order {
  const inputs = actions.map(({ after }) => [...after]);
  const placed = new Set<ActionId>();
  for (let left = actions.map(({ id }) => id); left.length > 0;) {
    const ready = left.filter((id) => (inputs[id] ?? []).every((first) => placed.has(first)));
    const [stuck] = left;
    if (ready.length === 0 && stuck !== undefined)
      inputs[stuck] = (inputs[stuck] ?? []).filter((first) => placed.has(first));
    for (const id of ready) placed.add(id);
    left = left.filter((id) => !placed.has(id));
  }
  return { inputs, sequence: [...placed] };
}

/**
 * Computes the transitive reduction: if action C depends on A and B, and B already depends on A,
 * drops C's direct dependency on A.
 */
function withoutImplied({ inputs, sequence }: Order): readonly (readonly ActionId[])[] {
  if (inputs.length > REDUCE_MAX) return inputs;
  const ancestors = new Map<ActionId, ReadonlySet<ActionId>>();
  for (const id of sequence) {
    const found = new Set<ActionId>();
    for (const first of inputs[id] ?? [])
      for (const one of [first, ...(ancestors.get(first) ?? [])]) found.add(one);
    ancestors.set(id, found);
  }
  return inputs.map((list) =>
    list.filter((first) => !list.some((other) => ancestors.get(other)?.has(first) === true)),
  );
}
