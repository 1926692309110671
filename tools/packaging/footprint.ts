/** What an installation has put into a project. */
import { lstatSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

export interface Footprint {
  /** The names of the installed packages, with one entry for each package that npm's lockfile lists. */
  readonly packages: readonly string[];
  /** The sum of the sizes of all files. */
  readonly bytes: number;
  /** Compiled addons, libraries and programs, and the sources of addons. */
  readonly nativeFiles: readonly string[];
  /** The packages that run a script when they are installed. */
  readonly withInstallScripts: readonly string[];
}

const NATIVE_NAME = /\.(node|dll|dylib|exe|gyp|so(\.\d+)*)$/;
/** The first bytes of ELF, Mach-O and PE files. */
const NATIVE_HEAD = /^(7f454c46|cffaedfe|cafebabe|4d5a9000)/;

export function footprintOf(project: string): Footprint {
  const modules = join(project, "node_modules");
  const lock = JSON.parse(readFileSync(join(modules, ".package-lock.json"), "utf8")) as {
    readonly packages: Readonly<Record<string, { readonly hasInstallScript?: boolean }>>;
  };
  const nameOf = (path: string): string => path.replace(/^.*node_modules\//, "");
  const files = readdirSync(modules, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
  return {
    packages: Object.keys(lock.packages).map(nameOf),
    bytes: files.reduce((sum, file) => sum + lstatSync(file).size, 0),
    nativeFiles: files.filter(
      (file) => NATIVE_NAME.test(file) || NATIVE_HEAD.test(readFileSync(file).toString("hex", 0, 4)),
    ),
    withInstallScripts: Object.entries(lock.packages).flatMap(([path, { hasInstallScript }]) =>
      hasInstallScript === true ? [nameOf(path)] : [],
    ),
  };
}

/** Describes too many packages, each native file and each script that runs when a package is installed. */
export function footprintProblems(footprint: Footprint, { packagesMax }: { packagesMax: number }): string[] {
  const { packages, nativeFiles, withInstallScripts } = footprint;
  return [
    ...(packages.length > packagesMax ? [`more than ${packagesMax} packages: ${packages.join(", ")}`] : []),
    ...nativeFiles.map((file) => `${file} is native`),
    ...withInstallScripts.map((name) => `${name} has an install script`),
  ];
}
