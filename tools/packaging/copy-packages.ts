import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { publishedManifest } from "./bundling/published-manifest.ts";
import { readManifest, readWorkspace, ROOT_DIRECTORY } from "../support/helpers/workspace.ts";
import { packedPages, PAGES_FOLDER } from "./packed-pages.ts";

/**
 * Copies the built packages to `modules/@aspenjs`, ready for `npm pack`. Their dependencies on each other become peer
 * dependencies, because pnpm and Yarn would ask the registry for a plain dependency even if the project has its
 * tarball.
 */
export function copyPackages(modules: string): void {
  const packages = readWorkspace();
  const versions = new Map(packages.map(({ manifest }) => [manifest.name, manifest.version]));
  const root = readManifest(ROOT_DIRECTORY);
  const pinned = { ...root.dependencies, ...root.devDependencies };
  for (const { directory, manifest } of packages) {
    const published = publishedManifest(manifest);
    const dependencies: Record<string, string | undefined> = {};
    const peerDependencies: Record<string, string | undefined> = { ...published.peerDependencies };
    for (const name of Object.keys({ ...published.dependencies, ...peerDependencies })) {
      if (versions.has(name)) peerDependencies[name] = versions.get(name);
      else if (!(name in peerDependencies)) dependencies[name] = pinned[name];
    }
    const copy = join(modules, manifest.name ?? "");
    const packed = { ...published, dependencies, peerDependencies };
    copyPackage(directory, manifest.files ?? [], packed, copy);
  }
}

/** Fills the folder `copy` with these files of a package, its README with the linked pages, the licences and this manifest. */
export function copyPackage(
  directory: string,
  files: readonly string[],
  manifest: { readonly files?: readonly string[] },
  copy: string,
): void {
  for (const file of files) cpSync(join(directory, file), join(copy, file), { recursive: true });
  const readme = relative(ROOT_DIRECTORY, join(directory, "README.md")).replaceAll(sep, "/");
  for (const [place, content] of packedPages(readme, (path) => readFileSync(join(ROOT_DIRECTORY, path)))) {
    mkdirSync(dirname(join(copy, place)), { recursive: true });
    writeFileSync(join(copy, place), content);
  }
  for (const file of ["LICENSE", "LICENSE.apache", "LICENSE.mit"]) cpSync(join(ROOT_DIRECTORY, file), join(copy, file));
  writeFileSync(
    join(copy, "package.json"),
    JSON.stringify({ ...manifest, files: [...(manifest.files ?? []), PAGES_FOLDER] }, null, 2),
  );
}
