/**
 * `pacemakerd`: its version alone. Debian's agents ask `crm_node` for the name of the node only
 * where they find a pacemakerd of version 1.1.8 or later, and take the name of the host otherwise.
 */
import { FEATURE_SET } from "@quorate/cib";
import { CommandFailure, EXIT } from "@quorate/cli";
import { PACEMAKER_VERSION } from "@quorate/ocf";
import { type CrmTool, type GivenFlags, differs, refused, works } from "../tool.ts";

/** Of Pacemaker's features those that scripts ask for. */
const FEATURES = "monotonic ncurses systemd";

function buildText(version: string): string {
  return `Pacemaker ${PACEMAKER_VERSION} (Build: quorate-${version})`;
}

/** As `cibadmin -!` has it. */
export function featureText(version: string): string {
  return `${buildText(version)}: ${FEATURES}`;
}

const UNITS = "the daemons are systemd units: systemctl start quorate.target, systemctl stop";
const STANDBY = "quorate node standby NODE";

const FLAGS = {
  release: differs(
    "-$, --version",
    "the version of Pacemaker that these tools follow",
    "the second line has that of Quorate",
  ),
  features: differs(
    "-F, --features",
    "the same with what it can do",
    "of its features only those that scripts ask for",
  ),
  foreground: refused("-f, --foreground", "start the cluster", UNITS),
  pidFile: refused("-p, --pid-file=FILE", "for the daemon", UNITS),
  shutdown: refused("-S, --shutdown", "stop the cluster on this machine", UNITS),
  standby: refused("-s, --standby", "start in standby", STANDBY),
  outputAs: refused("--output-as=FORMAT", "form of the output", "it is text"),
  outputTo: refused("--output-to=FILE", "write it into this file", "redirect the output"),
  textFancy: refused("--text-fancy", "more highly formatted text", "there is nothing to format"),
  help: works("-h, --help", "this text; `--help-all` and its like print the same"),
  verbose: differs("-V, --verbose", "say more", "there is nothing more to say"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

export const PACEMAKERD: CrmTool = {
  name: "pacemakerd",
  about: "Tells which version of Pacemaker these tools follow. It starts nothing.",
  flags: FLAGS,
  async run(given: Given, { cli, version }) {
    if (given.has("features")) {
      cli.print(buildText(version));
      cli.print(` Supporting v${FEATURE_SET}: ${FEATURES}`);
      return EXIT.ok;
    }
    if (!given.has("release")) throw new CommandFailure(EXIT.usage, `it starts nothing: ${UNITS}`);
    cli.print(`Pacemaker ${PACEMAKER_VERSION}`);
    cli.print(`Quorate ${version}, whose tools work as those of that version`);
    return EXIT.ok;
  },
};
