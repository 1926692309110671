#!/usr/bin/env node
// The command `aspen-pack-connect` of an installation from git. It packs the light client as a tarball, because npm
// cannot install one folder of a repository.
import { spawnSync } from "node:child_process";
import { join } from "node:path";

const USAGE = `Usage: aspen-pack-connect

Writes the tarball of @aspenjs/connect, the light client, into the current folder, and prints its name.
Install it with "npm install ./NAME".`;

const [first] = process.argv.slice(2);
if (first === undefined) {
  // npm needs a shell, because it is a batch file on Windows. Paths stay out of the command line, to avoid quoting.
  const { status, error } = spawnSync("npm pack . --loglevel=warn", {
    cwd: join(import.meta.dirname, "node_modules/@aspenjs/connect"),
    env: { ...process.env, npm_config_pack_destination: process.cwd() },
    shell: true,
    stdio: "inherit",
  });
  if (error !== undefined) throw error;
  process.exitCode = status ?? 1;
} else if (first === "--help" || first === "-h") {
  console.log(USAGE);
} else {
  console.error(USAGE);
  process.exitCode = 2;
}
