import { existsSync } from "node:fs";
import { join } from "node:path";

/** The pinned programs `bun` and `deno`. `undefined` on a system for which none is pinned. */
export function otherRuntimes(): { readonly bun: string; readonly deno: string } | undefined {
  if (process.platform !== "linux" || !["x64", "arm64"].includes(process.arch)) return undefined;
  return {
    bun: installed(`@oven/bun-linux-${process.arch === "x64" ? "x64" : "aarch64"}/bin/bun`),
    deno: installed(`@deno/linux-${process.arch}-glibc/deno`),
  };
}

function installed(path: string): string {
  const file = join(import.meta.dirname, "../node_modules", path);
  if (!existsSync(file)) throw new Error(`${file} is missing: run pnpm install with optional dependencies`);
  return file;
}
