/** Installs Aspen as in `node:24-slim`, where there is no git, Python or compiler. */
import { mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { requireCommand } from "../../workspace/run-command.ts";
import { ROOT_DIRECTORY } from "../../workspace/workspace.ts";

const PROGRAM = `import { open } from "aspen";
  const aspen = await open({ directory: "data" });
  console.log(await aspen.counter("starts").add(1));
  await aspen.close();`;

function found(pattern: RegExp, file: string): string {
  const match = pattern.exec(readFileSync(join(ROOT_DIRECTORY, file), "utf8"));
  if (match === null) throw new Error(`${file} lacks ${pattern}`);
  return match[0];
}

const LOCK = "npm install --package-lock-only ./aspen-*.tgz";
export const SLIM_INSTALLS = {
  "the first step of the manual, and npm ci": `npm init --yes; ${found(/^npm pkg set allowScripts.*/m, "docs/operations/install.md")}; ${LOCK}; npm ci`,
  "npm ci without scripts": `npm init --yes; ${LOCK}; ${found(/npm ci --ignore-scripts/, "docs/operations/install.md")}`,
  "the Dockerfile of the example": found(/(?<=^RUN ).*\.tgz/m, "examples/service/Dockerfile"),
};

/** @param project has `aspen` installed @returns what a program prints that opens a node */
export async function runInSlimImage(project: string, scratch: string, commands: string): Promise<string> {
  const cwd = mkdtempSync(join(scratch, "image-"));
  const tools = mkdtempSync(join(scratch, "tools-"));
  const files = ["aspen/package.json", "aspen/dist"];
  await requireCommand("tar", ["--transform=s,^aspen,package,", "-czf", join(cwd, "aspen-0.tgz"), ...files], {
    cwd: join(project, "node_modules"),
  });
  symlinkSync(process.execPath, join(tools, "node"));
  for (const name of ["npm", "sh", "env", "flock"]) {
    symlinkSync((await requireCommand("sh", ["-c", `command -v ${name}`])).trim(), join(tools, name));
  }
  writeFileSync(join(cwd, "main.mjs"), PROGRAM);
  const env = { PATH: tools, PYTHON: "", npm_config_prefer_offline: "true", npm_config_audit: "false" };
  await requireCommand("/bin/sh", ["-ec", commands], { cwd, env, timeoutMs: 600_000 });
  return requireCommand(process.execPath, ["main.mjs"], { cwd, env });
}
