/** `pnpm pack-package NAME... [--out FOLDER]`: `aspen-pack` in a clone. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { buildPackages } from "./bundling/build-packages.ts";
import { readWorkspace, ROOT_DIRECTORY } from "../support/helpers/workspace.ts";
import { copyPackages } from "./copy-packages.ts";
import { runPack } from "./pack.ts";

const modules = join(ROOT_DIRECTORY, "node_modules/.cache/packages");
await buildPackages(readWorkspace());
rmSync(modules, { recursive: true, force: true });
copyPackages(modules);
process.chdir(process.env["INIT_CWD"] ?? ".");
runPack(modules, false);
