/** Fetches the programs that the tour runs on. They are unpacked into the user's cache, so the system stays as it is. */
import { hash } from "node:crypto";
import { existsSync, globSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { requireCommand } from "../../../support/helpers/run-command.ts";
import { NPM_FLAGS } from "../../checks.ts";

const CACHE = join(process.env["XDG_CACHE_HOME"] ?? join(homedir(), ".cache"), "aspen-platforms");
/** Debian 13 has Wine 10. The Wine 8 of Debian 12 cannot start a current Node.js. */
const DEBIAN_RELEASE = "trixie";
const DEBIAN_KEYS = "/usr/share/keyrings/debian-archive-keyring.gpg";
const DEBIAN_MIRROR_DEFAULT = "http://deb.debian.org/debian";

/** Returns the program `node` of a release, from the npm registry. */
export async function downloadNode(system: "linux-x64" | "linux-arm64" | "win-x64", version: string): Promise<string> {
  const name = `node-${system}-${version}`;
  const program = system === "win-x64" ? "bin/node.exe" : "bin/node";
  const folder = await cached(name, async (target, cwd) => {
    await requireCommand("npm", ["pack", ...NPM_FLAGS, `node-${system}@${version}`], { cwd });
    const words = ["-xzf", `${name}.tgz`, "-C", target, "--strip-components=1", `package/${program}`];
    await requireCommand("tar", words, { cwd });
  });
  return join(folder, program);
}

/** Returns a folder with the files of Debian's packages and of their dependencies. No script of a package runs. */
export function downloadDebian(packages: readonly string[]): Promise<string> {
  return cached(`${DEBIAN_RELEASE}-${hash("sha256", packages.join()).slice(0, 8)}`, async (target, cwd) => {
    if (!existsSync(DEBIAN_KEYS)) throw new Error("the tour needs apt-get and the package debian-archive-keyring");
    const source = `deb [arch=amd64 signed-by=${DEBIAN_KEYS}] ${await debianMirror()} ${DEBIAN_RELEASE} main`;
    writeFileSync(join(cwd, "sources.list"), `${source}\n`);
    writeFileSync(join(cwd, "status"), "");
    for (const folder of ["lists/partial", "archives/partial"]) mkdirSync(join(cwd, folder), { recursive: true });
    // With its own state, apt needs no root, and takes nothing as installed. It keeps the machine's settings, such as a proxy.
    const settings = [
      `Dir::State=${cwd}`,
      `Dir::State::status=${cwd}/status`,
      `Dir::Cache=${cwd}`,
      `Dir::Etc::SourceList=${cwd}/sources.list`,
      "Dir::Etc::SourceParts=/dev/null",
    ].flatMap((setting) => ["--option", setting]);
    await requireCommand("apt-get", [...settings, "update", "--error-on=any"]);
    const flags = ["--yes", "--download-only", "--no-install-recommends"];
    await requireCommand("apt-get", [...settings, "install", ...flags, ...packages]);
    for (const archive of globSync("archives/*.deb", { cwd })) {
      await requireCommand("dpkg-deb", ["--extract", archive, target], { cwd });
    }
  });
}

/** Returns the mirror of Debian among the machine's apt sources. Other systems, such as Ubuntu, have none. */
async function debianMirror(): Promise<string> {
  const sources = await requireCommand("apt-get", ["indextargets", "--no-release-info", "--format", "$(REPO_URI)"]);
  return /^\w+:\/\/[^/]+\/debian\/$/m.exec(sources)?.[0] ?? DEBIAN_MIRROR_DEFAULT;
}

/** A folder gets its name only when it is complete, so an interrupted download is never used. */
async function cached(name: string, fill: (target: string, scratch: string) => Promise<void>): Promise<string> {
  const folder = join(CACHE, name);
  if (existsSync(folder)) return folder;
  mkdirSync(CACHE, { recursive: true });
  const scratch = mkdtempSync(`${folder}-`);
  try {
    const target = join(scratch, "target");
    mkdirSync(target);
    await fill(target, scratch);
    // A run in another checkout may have been faster.
    if (!existsSync(folder)) renameSync(target, folder);
    return folder;
  } finally {
    rmSync(scratch, { recursive: true });
  }
}
