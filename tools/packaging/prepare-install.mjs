// The root's `prepare` script, which builds Aspen when npm packs or installs it from git. npm runs it twice, and only the
// first run builds. In a pnpm checkout it only checks Node.js, because a checkout runs from its sources.
import { existsSync } from "node:fs";

if (existsSync("node_modules/.pnpm")) {
  await import("../check-node.mjs");
} else if (!existsSync("dist/node_modules")) {
  const [major, minor] = process.versions.node.split(".").map(Number);
  // Older releases of Node.js cannot run the build, and the SQLite binding crashes them without a message.
  if (major < 22 || (major === 22 && minor < 18)) {
    console.error(`Aspen needs Node.js 22.18 or newer; this is ${process.version}.`);
    process.exit(1);
  }
  await import("./build-install.ts");
}
