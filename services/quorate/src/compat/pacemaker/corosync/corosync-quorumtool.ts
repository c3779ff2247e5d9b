/** `corosync-quorumtool`: reports the votes in the format that monitoring checks parse. */
import { EXIT } from "@quorate/cli";
import { localTimeText } from "@quorate/terminal";
import { type CrmTool, type GivenFlags, differs, refused, works } from "../tool.ts";
import { type Ring, type RingNode, readRing } from "./read-ring.ts";

const VOTES = "each node has one vote: see `quorate node remove` and `quorate recover`";
const FLAGS = {
  status: differs(
    "-s",
    "show the quorum status (default); exit code 2 without quorum",
    "the provider is `raft`, and a witness is listed as a node",
  ),
  list: works("-l", "list the nodes that this node can reach"),
  parsable: works("-p", "always show the column Qdevice"),
  monitor: refused("-m", "keep showing the status", "use `quorate status`"),
  addresses: refused("-i", "show addresses instead of names", "use `quorate preflight`"),
  votes: refused("-v=VOTES", "change the votes of a node", VOTES),
  expected: refused("-e=EXPECTED", "change the expected votes", VOTES),
  help: works("-h, --help", "show this help"),
  version: differs("-V", "show the version", "it is Quorate's version"),
} as const;

const NOT_QUORATE = 2;
const COLUMN = 10;

export const COROSYNC_QUORUMTOOL: CrmTool = {
  name: "corosync-quorumtool",
  about: "Shows the votes and the quorum, for monitoring. It changes nothing.",
  flags: FLAGS,
  usage: { exclusive: [["status", "list"]] },
  meansCluster: true,
  async run(given: GivenFlags<keyof typeof FLAGS>, context) {
    const ring = await readRing(context);
    const members = ring.nodes.filter(
      ({ isLocal, links }) => isLocal || links.some(({ up }) => up),
    );
    const head = given.has("list") ? [] : statusLines(ring, members);
    const lines = [...head, ...memberLines(members, given.has("parsable"))];
    for (const line of lines) context.cli.printLine(line);
    return given.has("list") || ring.status.haveQuorum ? EXIT.ok : NOT_QUORATE;
  },
};

function statusLines({ status, localId }: Ring, members: readonly RingNode[]): readonly string[] {
  const { haveQuorum, twoNodes, view, atMs } = status;
  const isTwoNode = twoNodes !== undefined && twoNodes.phase !== "off";
  // The survivor of two nodes is the sole voter, but monitoring must see that a vote is missing
  const votes = isTwoNode ? { expected: 2, present: members.length, needed: 1 } : status.votes;
  const ringId = [members[0]?.id ?? localId, view?.id ?? 0].map((one) => one.toString(16));
  return [
    ...title("Quorum information"),
    `Date:             ${localTimeText(atMs)}`,
    "Quorum provider:  raft",
    `Nodes:            ${members.length}`,
    `Node ID:          ${localId}`,
    `Ring ID:          ${ringId.join(".")}`,
    `Quorate:          ${haveQuorum ? "Yes" : "No"}`,
    "",
    ...title("Votequorum information"),
    `Expected votes:   ${votes.expected}`,
    `Highest expected: ${votes.expected}`,
    `Total votes:      ${votes.present}`,
    `Quorum:           ${votes.needed} ${haveQuorum ? " " : "Activity blocked"}`,
    `Flags:            ${isTwoNode ? "2Node " : ""}${haveQuorum ? "Quorate " : ""}`,
  ];
}

function memberLines(members: readonly RingNode[], hasQdevice: boolean): readonly string[] {
  const row = (id: string, votes: string, qdevice: string, name: string): string => {
    const cells = hasQdevice ? [id, votes, qdevice] : [id, votes];
    return [...cells.map((cell) => cell.padStart(COLUMN)), name].join(" ");
  };
  return [
    "",
    ...title("Membership information"),
    row("Nodeid", "Votes", "Qdevice", "Name"),
    ...members.map(({ id, name, isLocal }) =>
      row(String(id), "1", "NR", isLocal ? `${name} (local)` : name),
    ),
  ];
}

function title(text: string): readonly string[] {
  return [text, "-".repeat(text.length)];
}
