// The script `prepack` of the root and of every package. A tarball of such a folder would lack the build, or have an old
// one, and its manifest would refer to the workspace. npm does not run this script when it packs a git URL.
const name = process.env.npm_package_name ?? "aspen";
const pack =
  name === "aspen"
    ? "npm pack --allow-git=all git+file:///path/to/aspen    (or another git URL of Aspen)"
    : `pnpm --workspace-root pack-package ${name}`;
console.error(`This folder has only the sources of ${name}, so it cannot be packed or published as it is.
To build its tarball:               ${pack}
To build and publish all packages:  pnpm --workspace-root release`);
process.exit(1);
