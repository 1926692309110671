import { existsSync } from "node:fs";
import { join } from "node:path";

/** The folder of the oldest `node` that Aspen supports. `undefined` on a system for which none is pinned. */
export function oldestNodeDirectory(): string | undefined {
  if (process.platform !== "linux" || !["x64", "arm64"].includes(process.arch)) return undefined;
  const directory = join(import.meta.dirname, `../node_modules/oldest-node-linux-${process.arch}/bin`);
  if (!existsSync(directory)) throw new Error(`${directory} is missing: run pnpm install with optional dependencies`);
  return directory;
}
