/** The packages that promise a small installation. Each is installed alone, so that it cannot lean on another. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { entryPoints, readManifest, ROOT_DIRECTORY } from "../workspace/workspace.ts";
import { check, NPM_FLAGS, record } from "./checks.ts";
import { footprintOf, footprintProblems } from "./footprint.ts";
import { checkImports, checkTypes, installPacked, type PackedPackage } from "./packed-packages.ts";
import { checkClientSize } from "./page-bundles.ts";

const LIGHT_CLIENT = "@aspenjs/connect";
const LIMITS = {
  [LIGHT_CLIENT]: { packagesMax: 10, bytesMax: 5_000_000 },
  "@aspenjs/raft": { packagesMax: 3, bytesMax: 5_000_000 },
};
type SmallPackage = keyof typeof LIMITS;

export async function checkSmallPackages(packed: readonly PackedPackage[], scratch: string): Promise<void> {
  for (const name of Object.keys(LIMITS) as SmallPackage[]) {
    const wanted = packed.filter((item) => item.name === name);
    const project = join(scratch, `only-${name.split("/")[1]}`);
    if (wanted.length > 0 && (await installPacked(wanted, packed, project))) await checkInstalled(name, project);
  }
}

/**
 * Does what README.md says. There, `npx` first makes an installation from git like the one in `fromGit`.
 * @returns a project with nothing but the light client; `undefined` if that has failed
 */
export async function installLightClient(fromGit: string, scratch: string): Promise<string | undefined> {
  const project = join(scratch, "light from git");
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), "{}");
  const options = { cwd: project };
  const pack = ["--no", "--prefix", fromGit, "aspen-pack-connect"];
  const install = ["install", ...NPM_FLAGS, `./aspenjs-connect-${readManifest(ROOT_DIRECTORY).version}.tgz`];
  if (!(await check("npx aspen-pack-connect", "npx", pack, options))) return undefined;
  if (!(await check("npm install of its tarball", "npm", install, options))) return undefined;
  await checkInstalled(LIGHT_CLIENT, project);
  return project;
}

async function checkInstalled(name: SmallPackage, project: string): Promise<void> {
  const footprint = footprintOf(project);
  const size = `packages: ${footprint.packages.length}, ${(footprint.bytes / 1e6).toFixed(1)} MB`;
  record(`${name} alone, ${size}`, footprintProblems(footprint, LIMITS[name]));
  const own = footprint.packages.filter((each) => each.startsWith("@aspenjs/"));
  const imported = own.flatMap((each) => entryPoints(readManifest(join(project, "node_modules", each))));
  await checkImports(project, imported);
  await checkTypes(project, imported, name === LIGHT_CLIENT ? "standard" : "node");
  if (name === LIGHT_CLIENT) await checkClientSize(project, name);
}
