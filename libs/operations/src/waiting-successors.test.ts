import { makeCib, parseXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { successorWarnings } from "./waiting-successors.ts";

const agent = (type: string): string => `class="ocf" provider="test" type="${type}"`;

function rootWith(resources: string) {
  return parseXml(`<cib admin_epoch="0" epoch="1" num_updates="0">
    <configuration><crm_config/><resources>${resources}</resources></configuration>
    <status><node_state uname="oak"><lrm><lrm_resources>
      <lrm_resource id="disk" ${agent("Disk")}/>
    </lrm_resources></lrm></node_state></status></cib>`).value;
}

const EVERY = /^web will wait: .* disk may still run on oak\. No resource created since/;
const ALIKE = /^web will wait: .* No resource with its agent/;

test.each([
  { name: "is blocked", state: { managed: false, blocked: true }, type: "Web", want: [] },
  { name: "is blocked", state: { managed: false, blocked: true }, type: "Disk", want: [ALIKE] },
  { name: "is stopping", state: {}, type: "Web", want: [EVERY] },
  { name: "has stopped", state: { runningOn: [] }, type: "Disk", want: [] },
  { name: "is in maintenance", state: { managed: false }, type: "Web", want: [] },
  { name: "is in maintenance", state: { managed: false }, type: "Disk", want: [ALIKE] },
])("a new $type, while the deleted disk $name", ({ state, type, want }) => {
  const disk = { configId: "disk", runningOn: ["oak"], managed: true, blocked: false, ...state };
  const nodes = [{ name: "oak", online: true, maintenance: false }];
  const facts = { nowMs: 0, state: () => ({ resources: [disk], nodes }) };
  const after = rootWith(`<primitive id="web" ${agent(type)}/>`);
  expect(successorWarnings(makeCib(rootWith("")), after, facts)).toEqual(
    want.map((one) => expect.stringMatching(one)),
  );
});
