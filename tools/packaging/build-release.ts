/**
 * The first half of `pnpm release`: builds `aspen` and all packages anew, and leaves each in a folder of `dist/release` as
 * the registry will have it. The second half is `pnpm publish` of these folders. It leaves out the versions that the registry
 * has, so another run finishes a release that has failed halfway. `link-workspace-packages` makes it publish dependencies
 * first, so that what a failed run has published can be installed.
 */
import { rmSync } from "node:fs";
import { basename, join } from "node:path";
import { publishedManifest, publishedRootManifest } from "./bundling/published-manifest.ts";
import { readManifest, readWorkspace, ROOT_DIRECTORY } from "../support/helpers/workspace.ts";
import { buildAspen } from "./build-aspen.ts";
import { copyPackage } from "./copy-packages.ts";

const RELEASE = join(ROOT_DIRECTORY, "dist/release");
const root = readManifest(ROOT_DIRECTORY);
const pinned = { ...root.dependencies, ...root.devDependencies };

rmSync(RELEASE, { recursive: true, force: true });
await buildAspen(join(RELEASE, "aspen/dist"));
copyPackage(ROOT_DIRECTORY, [], publishedRootManifest(root), join(RELEASE, "aspen"));
for (const { directory, manifest } of readWorkspace()) {
  const published = publishedManifest(manifest);
  const dependencies = forRegistry(published.dependencies);
  const peerDependencies = forRegistry(published.peerDependencies);
  const copy = join(RELEASE, basename(directory));
  const released = { ...published, dependencies, peerDependencies };
  copyPackage(directory, manifest.files ?? [], released, copy);
}

/** Replaces the versions that only the workspace understands. The root repeats each version of the catalog. */
function forRegistry(versions: Readonly<Record<string, string>> = {}): Record<string, string | undefined> {
  const entries = Object.entries(versions).map(([name, version]) => {
    if (version.startsWith("workspace:")) return [name, `^${root.version}`] as const;
    return [name, version === "catalog:" ? pinned[name] : version] as const;
  });
  return Object.fromEntries(entries);
}
