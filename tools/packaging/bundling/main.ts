/** The script `build` of every package. */
import { readWorkspace } from "../../support/helpers/workspace.ts";
import { buildPackages } from "./build-packages.ts";

const target = readWorkspace().find(({ directory }) => directory === process.cwd());
if (target === undefined) throw new Error("run this in the folder of a package");
await buildPackages([target]);
