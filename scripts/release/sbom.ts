/**
 * A software bill of materials in the format CycloneDX 1.6, read from the files of a package.
 * `npm sbom` would describe the checkout instead: it knows neither which libraries the bundler
 * kept, nor nats-server, nor the libraries inside Node.js.
 */
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { BuildError, output } from "../package/build-tools.ts";
import { type Manifest, dependencyFolders, readPackage } from "../package/dependencies.ts";
import { PROJECT_DIR, digest } from "../package/package-tree.ts";
import type { Source } from "./source.ts";

/** The keys of `process.versions` that name no library. */
const NOT_LIBRARIES = ["node", "modules", "napi", "unicode"];
/** The C libraries in lmdb's addon. */
const LMDB_LIBRARIES = [
  { name: "liblmdb", header: "lmdb/libraries/liblmdb/lmdb.h", licence: "OLDAP-2.8" },
  { name: "lz4", header: "lz4/lib/lz4.h", licence: "BSD-2-Clause" },
];

export interface Component {
  readonly type: "application" | "library";
  readonly name: string;
  readonly version: string;
  readonly purl?: string;
  readonly cpe?: string;
  readonly licenses?: readonly [{ readonly expression: string }];
  /** The code that is compiled into this component. */
  readonly components?: readonly Component[];
}

export function billOfMaterials(
  file: string,
  { version, commit }: Source,
  components: readonly Component[],
): object {
  // A library can be both bundled and installed
  const distinct = new Map(components.map((one) => [one.purl, { "bom-ref": one.purl, ...one }]));
  return {
    bomFormat: "CycloneDX",
    specVersion: "1.6",
    serialNumber: `urn:uuid:${randomUUID()}`,
    version: 1,
    metadata: {
      timestamp: new Date().toISOString(),
      component: {
        "bom-ref": basename(file),
        type: "application",
        name: "quorate",
        version,
        licenses: [{ expression: "Apache-2.0" }],
        hashes: [{ alg: "SHA-256", content: digest("sha256", readFileSync(file)) }],
        properties: [{ name: "quorate:commit", value: commit }],
      },
    },
    components: [...distinct.values()],
    dependencies: [{ ref: basename(file), dependsOn: [...distinct.keys()] }],
  };
}

/** Returns the libraries in dist/, which the bundler has listed at the top of LICENCES.txt. */
export function bundledLibraries(payload: string): readonly Component[] {
  const file = join(payload, "dist/LICENCES.txt");
  const [, list = ""] = readFileSync(file, "utf8").split("\n\n");
  return list.split("\n").map((line) => {
    const [, name, version = "", license = ""] = /^ {2}(\S+) (\S+), (.+)$/.exec(line) ?? [];
    if (name === undefined) throw new BuildError(`${file}: expected a library, not "${line}"`);
    return npmLibrary({ name, version, license });
  });
}

/** Returns the packages in node_modules, which include Node.js. */
export function installedModules(payload: string): readonly Component[] {
  return dependencyFolders(payload).map((folder) => {
    const library = npmLibrary(readPackage(join(payload, folder)));
    if (library.name.startsWith("node-linux-")) return nodeJs(join(payload, folder, "bin/node"));
    return library.name === "lmdb" ? { ...library, components: lmdbLibraries(folder) } : library;
  });
}

/** `licences` has one section for the server, and one for each Debian package linked into it. */
export function natsServer(licences: string): Component {
  const titles = /(?:^|-{80}\n)(nats-server|golang-\S+) \(?(\d[^\s,)]*)/g;
  const [server, ...components] = [...readFileSync(licences, "utf8").matchAll(titles)].map(
    ([, name = "", version = ""]): Component => {
      const purl = `pkg:deb/debian/${name}@${version.replaceAll("+", "%2B")}?distro=debian-13`;
      return { type: "library", name, version, purl };
    },
  );
  if (server?.name !== "nats-server" || components.length === 0) {
    throw new BuildError(`${licences} does not list nats-server and its libraries`);
  }
  return { ...server, type: "application", licenses: [{ expression: "Apache-2.0" }], components };
}

function npmLibrary({ name, version, license }: Manifest): Component {
  const purl = `pkg:npm/${name.replace("@", "%40")}@${version}`;
  return { type: "library", name, version, purl, licenses: [{ expression: license }] };
}

function nodeJs(program: string): Component {
  const printed = output(program, ["--print", "JSON.stringify(process.versions)"]);
  const versions = JSON.parse(printed) as { readonly node: string };
  return {
    type: "application",
    name: "node",
    version: versions.node,
    purl: `pkg:generic/node@${versions.node}`,
    cpe: `cpe:2.3:a:nodejs:node.js:${versions.node}:*:*:*:*:*:*:*`,
    licenses: [{ expression: "MIT" }],
    components: Object.entries(versions)
      .filter(([name, version]) => version !== "" && !NOT_LIBRARIES.includes(name))
      .map(([name, version]) => ({ type: "library", name, version })),
  };
}

/** Reads the checkout's copy of lmdb, because the packages omit its sources. */
function lmdbLibraries(folder: string): readonly Component[] {
  return LMDB_LIBRARIES.map(({ name, header, licence }) => {
    const text = readFileSync(join(PROJECT_DIR, folder, "dependencies", header), "utf8");
    const parts = text.match(/(?<=^#define \w+_VERSION_(MAJOR|MINOR|PATCH|RELEASE)\s+)\d+/gm);
    if (parts === null) throw new BuildError(`Found no version in lmdb's ${header}`);
    return { type: "library", name, version: parts.join("."), licenses: [{ expression: licence }] };
  });
}
