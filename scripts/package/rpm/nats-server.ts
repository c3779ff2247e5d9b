/**
 * Builds a static nats-server from Debian 13's source package, with Debian's Go compiler and
 * libraries. Needs no root, and installs nothing: apt verifies and downloads into a directory.
 */
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildOnce, cachePath, output, requireTools } from "../build-tools.ts";
import { filesIn, goBuildPackages, openDebianArchive } from "../debian-archive.ts";

const IMPORT_PATH = "github.com/nats-io/nats-server/v2";
const RULE = "-".repeat(80);

export interface NatsServer {
  readonly program: string;
  /** Such as "2.10.27". */
  readonly version: string;
  /** The file with the licences of nats-server and of the code that is linked into it. */
  readonly licences: string;
}

/** Returns the cached build. To take up a newer Debian package, delete its directory. */
export function staticNatsServer(): NatsServer {
  const place = cachePath("rpm/nats-server", [readFileSync(import.meta.filename)]);
  buildOnce(place, ({ result, work }) => {
    requireTools(["apt-get", "dpkg-deb", "dpkg-source"]);
    const source = download(work);
    const linked = compile({ work, source, program: join(result, "nats-server") });
    writeFileSync(join(result, "LICENCES.txt"), licenceTexts({ work, source, linked }));
  });
  const program = join(place, "nats-server");
  const version = output(program, ["--version"]).replace(/^.*\bv/, "");
  return { program, version, licences: join(place, "LICENCES.txt") };
}

/** Unpacks the Go packages into `work`/root, and returns the directory of the server's source. */
function download(work: string): string {
  const apt = openDebianArchive(work);
  apt("download", ...goBuildPackages(apt, "nats-server"));
  apt("source", "--download-only", "nats-server");
  for (const archive of filesIn(work, ".deb")) {
    output("dpkg-deb", ["--extract", archive, join(work, "root")]);
  }
  const source = join(work, "root/usr/share/gocode/src", IMPORT_PATH);
  mkdirSync(join(source, ".."), { recursive: true });
  output("dpkg-source", ["--extract", ...filesIn(work, ".dsc"), source]);
  return source;
}

/** Returns the source directories of all Go packages in the program. */
function compile(paths: { work: string; source: string; program: string }): readonly string[] {
  const { work, source, program } = paths;
  const lib = join(work, "root/usr/lib");
  const goRoot = join(lib, readdirSync(lib).find((name) => name.startsWith("go-")) ?? "go");
  const env = {
    GOROOT: goRoot,
    GOPATH: join(work, "root/usr/share/gocode"),
    GOCACHE: join(work, "go-cache"),
    GOENV: "off",
    GOFLAGS: "",
    // As Debian builds it: with the libraries in GOPATH, and without a download
    GO111MODULE: "off",
    GOTOOLCHAIN: "local",
    CGO_ENABLED: "0",
  };
  const go = (...args: readonly string[]): string =>
    output(join(goRoot, "bin", "go"), args, { cwd: source, env });
  go("build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", program, ".");
  return go("list", "-deps", "-f", "{{.Dir}}", ".").split("\n");
}

/** Returns the server's licence, and Debian's copyright file of each package that is linked in. */
function licenceTexts(build: { work: string; source: string; linked: readonly string[] }): string {
  const { work, source, linked } = build;
  const read = (...path: readonly string[]): string => readFileSync(join(...path), "utf8").trim();
  const root = join(work, "root");
  const dirs = linked.map((dir) => dir.slice(root.length).replace("/usr/lib/", "/usr/share/"));
  const libraries = filesIn(work, ".deb").flatMap((archive) => {
    const contents = output("dpkg-deb", ["--contents", archive]);
    if (!dirs.some((dir) => contents.includes(` .${dir}/\n`))) return [];
    const title = output("dpkg-deb", ["--show", archive]).replace("\t", " ");
    return [`${title}\n\n${read(root, "usr/share/doc", title.split(" ")[0] ?? "", "copyright")}`];
  });
  const [title] = read(source, "debian/changelog").split(")");
  const server = [`${title})`, read(source, "debian/copyright"), read(source, "LICENSE")];
  return `${[server.join("\n\n"), ...libraries].join(`\n\n${RULE}\n`)}\n`;
}
