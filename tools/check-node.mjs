// The installation of a clone runs this check, and pnpm repeats a failed installation before every script.
// The sources have `using` declarations, which only a build rewrites for Node.js 22.
if (Number.parseInt(process.versions.node, 10) < 24) {
  console.error(
    `A clone of Aspen runs on Node.js 24 or newer; this is ${process.version}.\n` +
      `pnpm installs that version for Linux (glibc), macOS and Windows, and uses it: npx -y pnpm@12.21.0 start\n` +
      `An installation of Aspen also runs on Node.js 22.18: see docs/operations/install.md.`,
  );
  process.exit(1);
}
