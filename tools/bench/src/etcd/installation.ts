import { spawnSync } from "node:child_process";
import { dirname, join, resolve } from "node:path";

const NAMED = process.env["ETCD_BIN"] ?? "etcd";

/** The etcd program. A path is made absolute, because the servers run in another working directory. */
export const ETCD_PROGRAM = NAMED.includes("/") ? resolve(NAMED) : NAMED;

/** Returns the command for one of etcd's tools, which are expected in the same folder as the server. */
export function etcdTool(name: "etcdctl" | "etcdutl"): string {
  return ETCD_PROGRAM.includes("/") ? join(dirname(ETCD_PROGRAM), name) : name;
}

let version: string | undefined;

/** Throws if etcd is missing, and warns once if it is old. */
export function etcdVersion(): string {
  if (version !== undefined) return version;
  const { error, stdout } = spawnSync(ETCD_PROGRAM, ["--version"], { encoding: "utf8" });
  version = error === undefined ? /^etcd Version: (\S+)/m.exec(stdout)?.[1] : undefined;
  if (version === undefined) {
    const advice =
      "Install etcd 3.5 or newer (https://etcd.io/docs/latest/install/), on the PATH or named by ETCD_BIN.";
    throw new Error(`"${ETCD_PROGRAM} --version" does not print a version of etcd. ${advice}`, { cause: error });
  }
  if (!isEtcdAtLeast("3.5")) console.error(`Warning: etcd ${version} is slower than 3.5, so the ratios favour Aspen.`);
  return version;
}

export function isEtcdAtLeast(wanted: string): boolean {
  return etcdVersion().localeCompare(wanted, "en", { numeric: true }) >= 0;
}
