/** A registry on loopback, to which tests publish Aspen and from which they install it. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "../../support/helpers/free-ports.ts";
import { requireCommand, runCommand, type CommandOutcome } from "../../support/helpers/run-command.ts";
import { NPM_FLAGS } from "../checks.ts";

const NAMESPACES = ["--map-root-user", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
export const hasNamespaces = spawnSync("unshare", [...NAMESPACES, "true"]).status === 0;

/** The registry runs the command in its arguments, or else runs until it is stopped. */
const PROGRAM = `
  const [verdaccio, port, rules, command, ...words] = process.argv.slice(2);
  const settings = { self_path: __filename, storage: __dirname + "/storage", max_body_size: "50mb", ...JSON.parse(rules) };
  require(verdaccio).runServer({ ...settings, web: { enable: false }, log: { type: "stderr", level: "error" } }).then((server) =>
    server.listen(Number(port), "127.0.0.1", () => {
      if (command === undefined) console.log("ready");
      else require("node:child_process").spawn(command, words, { stdio: "inherit" }).on("exit", (code) => process.exit(code ?? 1));
    }));`;

export interface LoopbackRegistry {
  readonly url: string;
  /**
   * Runs shell commands that may publish. Nothing can be published elsewhere, because they run in a network that has only a
   * loopback of its own, and without the user's settings and tokens.
   * @param refused the name of a package that the registry does not accept in this run
   */
  runIsolated(commands: string, cwd: string, refused?: string): Promise<CommandOutcome>;
  /** Serves what was published, and other packages from the user's registry. It accepts nothing. Returns its stop. */
  serve(): Promise<() => void>;
}

export async function createRegistry(scratch: string): Promise<LoopbackRegistry> {
  const home = mkdtempSync(join(scratch, "registry-"));
  const port = await freePort();
  const url = `http://127.0.0.1:${port}/`;
  // A project that has Verdaccio already saves its installation.
  const project = process.env["ASPEN_VERDACCIO_PROJECT"] ?? (await installVerdaccio(home));
  const program = [join(home, "registry.cjs"), join(project, "node_modules/verdaccio"), String(port)] as const;
  writeFileSync(program[0], PROGRAM);
  writeFileSync(join(home, ".npmrc"), `registry=${url}\n//127.0.0.1:${port}/:_authToken=none\n`);
  const readOnly = { access: "$all", publish: "nobody" };
  return {
    url,
    runIsolated(commands, cwd, refused = "none") {
      const packages = { [refused]: readOnly, "**": { access: "$all", publish: "$all" } };
      const environment = [`PATH=${process.env["PATH"]}`, `HOME=${home}`, "pnpm_config_verify_deps_before_run=false"];
      const registry = [process.execPath, ...program, JSON.stringify({ uplinks: {}, packages })];
      const shell = ["sh", "-c", 'ip link set lo up && exec "$@"', "sh", ...registry, "sh", "-c", commands];
      return runCommand("unshare", [...NAMESPACES, "env", "-i", ...environment, ...shell], { cwd });
    },
    async serve() {
      const upstream = await requireCommand("npm", ["config", "get", "registry", "--loglevel=error"], { cwd: scratch });
      const uplinks = { upstream: { url: upstream.trim(), timeout: "10m" } };
      const packages = { aspen: readOnly, "@aspenjs/*": readOnly, "**": { ...readOnly, proxy: "upstream" } };
      const server = spawn(process.execPath, [...program, JSON.stringify({ uplinks, packages })], {
        stdio: ["ignore", "pipe", "inherit"],
      });
      await once(server.stdout, "readable");
      return () => void server.kill("SIGKILL");
    },
  };
}

async function installVerdaccio(cwd: string): Promise<string> {
  writeFileSync(join(cwd, "package.json"), "{}");
  await requireCommand("npm", ["install", ...NPM_FLAGS, "--ignore-scripts", "verdaccio@6.10.4"], { cwd });
  return cwd;
}
