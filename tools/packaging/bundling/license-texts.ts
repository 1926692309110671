import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { Metafile } from "esbuild";
import { ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";

const LICENSE_FILE = /^(licen[cs]e|copying)/i;

/** The licenses of all packages whose code is in these bundles. */
export function licenseTexts(metafiles: readonly Metafile[]): string {
  const directories = metafiles
    .flatMap(({ inputs }) => Object.keys(inputs))
    .filter((path) => path.includes("node_modules/"))
    .map((path) => packageDirectory(dirname(resolve(ROOT_DIRECTORY, path))));
  const texts = [...new Set(directories)].map((directory) => {
    const manifest = readFileSync(join(directory, "package.json"), "utf8");
    const { name, version, license } = JSON.parse(manifest) as Readonly<Record<string, unknown>>;
    const files = readdirSync(directory).filter((file) => LICENSE_FILE.test(file));
    const licenses = files.map((file) => readFileSync(join(directory, file), "utf8").trim());
    return [`${String(name)} ${String(version)} (${String(license)})`, ...licenses].join("\n\n");
  });
  return `${texts.toSorted().join("\n\n----\n\n")}\n`;
}

/** Finds the root folder of a package. A package.json without a name is skipped, because subfolders may have one. */
function packageDirectory(directory: string): string {
  const manifest = join(directory, "package.json");
  const isPackage = existsSync(manifest) && readFileSync(manifest, "utf8").includes('"name"');
  return isPackage ? directory : packageDirectory(dirname(directory));
}
