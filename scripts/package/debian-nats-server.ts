/** Fetches Debian 13's nats-server for the Debian package. It also runs on Debian 12. */
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BuildError, buildOnce, cachePath, output } from "./build-tools.ts";
import { filesIn, goBuildPackages, openDebianArchive } from "./debian-archive.ts";

const RULE = "-".repeat(80);
/** The Go libraries, including the standard library, but not the compiler. */
const LIBRARY = /-dev$|^golang-[\d.]+-src$/;

export interface DebianNatsServer {
  readonly program: string;
  /** The licence texts of nats-server and of the code that is linked into it. */
  readonly licences: string;
}

/** Returns the cached download. To take up a newer Debian package, delete its directory. */
export function debianNatsServer(): DebianNatsServer {
  const place = cachePath("deb/nats-server", [readFileSync(import.meta.filename), process.arch]);
  buildOnce(place, ({ result, work }) => {
    const apt = openDebianArchive(work);
    apt("download", "nats-server");
    const [server = ""] = filesIn(work, ".deb");
    apt("download", ...goBuildPackages(apt, "nats-server").filter((name) => LIBRARY.test(name)));
    const archives = [server, ...linkedLibraries(server, filesIn(work, ".deb"))];
    const root = join(work, "root");
    for (const archive of archives) output("dpkg-deb", ["--extract", archive, root]);
    copyFileSync(join(root, "usr/sbin/nats-server"), join(result, "nats-server"));
    const texts = archives.map((archive) => licenceOf(archive, root));
    writeFileSync(join(result, "LICENCES.txt"), texts.join("\n"));
  });
  const licences = readFileSync(join(place, "LICENCES.txt"), "utf8");
  return { program: join(place, "nats-server"), licences };
}

/** Returns one of the `archives` for each source package that is compiled into `server`. */
function linkedLibraries(server: string, archives: readonly string[]): readonly string[] {
  const bySource = new Map(archives.map((one) => [show(one, "${source:Package}"), one]));
  const sources = show(server, "${Built-Using} ${Static-Built-Using}").match(/\S+(?= \(=)/g);
  if (sources === null) throw new BuildError("Debian's nats-server does not list its libraries");
  return [...new Set(sources)].map((source) => {
    const archive = bySource.get(source);
    if (archive !== undefined) return archive;
    throw new BuildError(`Found no licence for ${source}, which Debian's nats-server contains`);
  });
}

function licenceOf(archive: string, root: string): string {
  const file = join(root, "usr/share/doc", show(archive, "${Package}"), "copyright");
  const title = show(archive, "${Package} ${Version}, from Debian");
  return `${RULE}\n${title}\n\n${readFileSync(file, "utf8").trim()}\n`;
}

function show(archive: string, format: string): string {
  return output("dpkg-deb", ["--show", `--showformat=${format}`, archive]);
}
