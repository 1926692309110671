import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { InvalidArgumentError, Option } from "commander";

/** The main files of `aspen-node`, `aspen` and `@aspenjs/connect` in an installation. */
export type InstalledPrograms = Readonly<Record<"node" | "cli" | "connect", string>>;

export function installedOption(description: string): Option {
  return new Option("--installed <directory>", description).argParser(programsIn);
}

function programsIn(project: string): InstalledPrograms {
  const find = (file: string): string => {
    const path = resolve(project, "node_modules/aspen/dist/node_modules/@aspenjs", file);
    if (existsSync(path)) return path;
    throw new InvalidArgumentError("a project in which npm has installed aspen; `bench build` leaves the programs out");
  };
  return { node: find("node/dist/main.js"), cli: find("cli/dist/main.cjs"), connect: find("connect/dist/index.js") };
}
