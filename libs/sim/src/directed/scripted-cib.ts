/** Builds the XML of the resources and constraints of a scripted site. */
export type Values = Readonly<Record<string, string | number | boolean>>;

export function pairs(tag: string, id: string, values: Values): string {
  const nvpairs = Object.entries(values).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<${tag} id="${id}">${nvpairs.join("")}</${tag}>`;
}

export function metaOf(id: string, values: Values): string {
  return pairs("meta_attributes", `${id}-meta`, values);
}

export function primitive(
  id: string,
  meta: Values = {},
  operations: string = `<op id="${id}-m" name="monitor" interval="10s"/>`,
): string {
  return (
    `<primitive id="${id}" class="ocf" provider="quorate" type="Simulated">${metaOf(id, meta)}` +
    pairs("instance_attributes", `${id}-p`, { size: 0 }) +
    `<operations>${operations}</operations></primitive>`
  );
}

export function group(id: string, ...members: readonly string[]): string {
  const primitives = members.map((member) => primitive(member)).join("");
  return `<group id="${id}">${metaOf(id, {})}${primitives}</group>`;
}

/** The clone's id is `ID-clone`. */
export function clone(id: string, meta: Values = {}, inner: string = primitive(id)): string {
  return `<clone id="${id}-clone">${metaOf(`${id}-clone`, meta)}${inner}</clone>`;
}

export function promotable(id: string, meta: Values = {}): string {
  const monitors =
    `<op id="${id}-m1" name="monitor" interval="10s" role="Promoted"/>` +
    `<op id="${id}-m2" name="monitor" interval="11s" role="Unpromoted"/>`;
  return clone(id, { promotable: true, ...meta }, primitive(id, {}, monitors));
}

export function prefer(
  id: string,
  node: string,
  score: number | string,
  more: string = "",
): string {
  return `<rsc_location id="l-${id}-${node}" rsc="${id}" node="${node}" score="${score}" ${more}/>`;
}

export function order(first: string, then: string, action: string = "start"): string {
  const actions = `first-action="${action}" then-action="start"`;
  return `<rsc_order id="o-${first}-${then}" first="${first}" then="${then}" ${actions}/>`;
}

export function beside(id: string, primary: string, role: string = "Started"): string {
  const other = `with-rsc="${primary}" with-rsc-role="${role}"`;
  return `<rsc_colocation id="c-${id}-${primary}" rsc="${id}" ${other} score="INFINITY"/>`;
}
