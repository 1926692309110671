/** The build of a package in `apps`, run in its folder. */
import { rmSync } from "node:fs";
import { basename, resolve } from "node:path";
import { bundleProgram, PROGRAMS } from "./program-bundle.ts";

const program = PROGRAMS.find((name) => name === basename(process.cwd()));
if (program === undefined) throw new Error(`run this in the folder of a program: apps/${PROGRAMS.join(", apps/")}`);
rmSync("dist", { recursive: true, force: true });
await bundleProgram(program, resolve("dist"));
