/** Checks the installation from git for what `slim-libraries.ts` does: it stays small, and both libraries work. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { INSTALLED_PACKAGES } from "./bundling/bundle-options.ts";
import { check, PROGRAM_TIMEOUT_MS, record } from "./checks.ts";
import { footprintOf } from "./footprint.ts";
import { bundleForPage } from "./page-bundles.ts";

/** Linux on x64 has 25 packages. An npm that cannot tell glibc from musl installs the native code for both. */
const PACKAGES_MAX = 30;

const OVER_QUIC = `import { connect, open } from "aspen";
const aspen = await open({ directory: process.argv[2], listen: "/ip4/127.0.0.1/udp/0/quic-v1", callDeadlineMs: 60_000 });
await aspen.put("greeting", "hello");
const client = await connect(await aspen.issueTicket({ access: "read" }));
if ((await client.get("greeting")) !== "hello") process.exitCode = 1;
await client.close();
await aspen.close();`;

export async function checkSlimLibraries(project: string): Promise<void> {
  const { packages, bytes } = footprintOf(project);
  const problems = packages.length > PACKAGES_MAX ? [`more than ${PACKAGES_MAX}: ${packages.join(", ")}`] : [];
  record(`aspen, packages: ${packages.length}, ${(bytes / 1e6).toFixed(1)} MB`, problems);

  const stdin = { contents: `export * from "aspen/log-store/memory";`, resolveDir: project };
  record("the log store of aspen in a page", (await bundleForPage({ stdin })).problems);

  const options = { cwd: join(project, "quic"), timeoutMs: PROGRAM_TIMEOUT_MS };
  mkdirSync(options.cwd);
  writeFileSync(join(options.cwd, "main.mjs"), OVER_QUIC);
  await check("a node and a client over QUIC", "node", ["main.mjs", "data"], options);
  // The project has no QUIC of its own, so the bundle must reach the copy in `aspen`.
  const bundle = { entryPoints: ["main.mjs"], outfile: "bundle.mjs", absWorkingDir: options.cwd };
  await build({ ...bundle, bundle: true, platform: "node", format: "esm", external: INSTALLED_PACKAGES });
  await check("the same as a bundle", "node", ["bundle.mjs", "data-of-bundle"], options);
}
