/**
 * `pacemakerd`: a stub that only reports a version. Debian's resource agents need the stub: they
 * ask `crm_node` for the node name only if pacemakerd 1.1.8 or later is installed, and otherwise
 * use the host name.
 */
import { FEATURE_SET } from "@quorate/cib";
import { CommandFailure, EXIT } from "@quorate/cli";
import { PACEMAKER_VERSION } from "@quorate/ocf";
import { type CrmTool, type GivenFlags, differs, refused, works } from "../tool.ts";

/** The Pacemaker feature names that scripts check for. */
const FEATURES = "monotonic ncurses systemd";

function buildText(version: string): string {
  return `Pacemaker ${PACEMAKER_VERSION} (Build: quorate-${version})`;
}

/** Returns the version and feature line that `cibadmin -!` prints. */
export function featureText(version: string): string {
  return `${buildText(version)}: ${FEATURES}`;
}

const UNITS = "the daemons are systemd units: systemctl start quorate.target, systemctl stop";
const STANDBY = "quorate node standby NODE";

const FLAGS = {
  release: differs(
    "-$, --version",
    "show the Pacemaker version that these tools follow",
    "the second line shows Quorate's version",
  ),
  features: differs(
    "-F, --features",
    "show the version and features",
    "only the features that scripts check are listed",
  ),
  foreground: refused("-f, --foreground", "start the cluster", UNITS),
  pidFile: refused("-p, --pid-file=FILE", "PID file of the daemon", UNITS),
  shutdown: refused("-S, --shutdown", "stop the cluster on this machine", UNITS),
  standby: refused("-s, --standby", "start in standby", STANDBY),
  outputAs: refused("--output-as=FORMAT", "output format", "the output is always text"),
  outputTo: refused("--output-to=FILE", "write the output to this file", "redirect the output"),
  textFancy: refused("--text-fancy", "more highly formatted text", "there is nothing to format"),
  help: works("-h, --help", "show this help; `--help-all` and similar flags do the same"),
  verbose: differs("-V, --verbose", "increase verbosity", "it has no effect"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

export const PACEMAKERD: CrmTool = {
  name: "pacemakerd",
  about: "Shows which version of Pacemaker these tools follow. It starts no daemons.",
  flags: FLAGS,
  async run(given: Given, { cli, version }) {
    if (given.has("features")) {
      cli.print(buildText(version));
      cli.print(` Supporting v${FEATURE_SET}: ${FEATURES}`);
      return EXIT.ok;
    }
    if (!given.has("release"))
      throw new CommandFailure(EXIT.usage, `this command only reports a version; ${UNITS}`);
    cli.print(`Pacemaker ${PACEMAKER_VERSION}`);
    cli.print(`Quorate ${version}, whose tools work as those of that version`);
    return EXIT.ok;
  },
};
