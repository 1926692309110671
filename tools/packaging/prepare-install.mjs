// `prepare` of the root: npm runs it twice in its clone of a git dependency. A checkout runs from its sources.
import { existsSync } from "node:fs";

if (!existsSync("node_modules/.pnpm") && !existsSync("dist/exports")) {
  const [major, minor] = process.versions.node.split(".").map(Number);
  // Older releases cannot run the build, and the SQLite binding kills them without a message.
  if (major < 22 || (major === 22 && minor < 18)) {
    console.error(`Aspen needs Node.js 22.18 or newer; this is ${process.version}.`);
    process.exit(1);
  }
  await import("./build-install.ts");
}
