// The root's `prepare` script, which builds Aspen when npm packs or installs it from git. npm runs it twice, and only the
// first run builds. In a pnpm checkout it only checks Node.js, because a checkout runs from its sources. pnpm repeats a
// failed installation before every script.
import { existsSync } from "node:fs";

if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`Aspen needs Node.js 26 or newer; this is ${process.version}. See https://nodejs.org/en/download`);
  process.exit(1);
}
if (!existsSync("node_modules/.pnpm") && !existsSync("dist/node_modules")) await import("./build-install.ts");
