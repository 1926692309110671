import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { publishedManifest } from "../bundling/published-manifest.ts";
import { readManifest, readWorkspace, ROOT_DIRECTORY } from "../workspace/workspace.ts";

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
    const copy = join(modules, manifest.name ?? "");
    for (const file of [...(manifest.files ?? []), "README.md"]) {
      cpSync(join(directory, file), join(copy, file), { recursive: true });
    }
    for (const file of ["LICENSE", "LICENSE.apache", "LICENSE.mit"]) {
      cpSync(join(ROOT_DIRECTORY, file), join(copy, file));
    }
    const published = publishedManifest(manifest);
    const dependencies: Record<string, string | undefined> = {};
    const peerDependencies: Record<string, string | undefined> = { ...published.peerDependencies };
    for (const name of Object.keys({ ...published.dependencies, ...peerDependencies })) {
      if (versions.has(name)) peerDependencies[name] = versions.get(name);
      else if (!(name in peerDependencies)) dependencies[name] = pinned[name];
    }
    writeFileSync(
      join(copy, "package.json"),
      JSON.stringify({ ...published, dependencies, peerDependencies }, null, 2),
    );
  }
}
