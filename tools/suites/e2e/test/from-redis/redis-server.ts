/** A real Redis on loopback. Unless one is on the PATH, the first use installs it from conda-forge. */
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { Redis } from "ioredis";
import { onTestFinished } from "vitest";
import { HOST, isInstalled, Servers, untilReady } from "../../../../bench/src/harness/servers.ts";
import { freePort } from "../../../../support/helpers/free-ports.ts";
import { ROOT_DIRECTORY } from "../../../../support/helpers/workspace.ts";

const VERSION = "8.8.0";

async function install(): Promise<string> {
  if (isInstalled("redis-server")) return "redis-server";
  const program = join(ROOT_DIRECTORY, "node_modules/.cache/redis", `redis-server-${VERSION}`);
  if (existsSync(program)) return program;
  mkdirSync(dirname(program), { recursive: true });
  // Tests that start at the same time each install on their own, and the link appears only for a whole installation.
  const prefix = join(mkdtempSync(`${program}-`), "env");
  const words = ["create", "--yes", "--prefix", prefix, "--override-channels", "--channel", "conda-forge"];
  await promisify(execFile)("micromamba", [...words, `redis-server==${VERSION}`]).catch((cause: unknown) => {
    throw new Error("Redis cannot be installed from conda-forge; put micromamba or redis-server on the PATH", {
      cause,
    });
  });
  if (!existsSync(program)) symlinkSync(join(prefix, "bin/redis-server"), program);
  return program;
}

/** The user in `url` can only read. */
export async function startRedis(...flags: string[]) {
  const servers = new Servers(await install());
  onTestFinished(servers.stop);
  const connection = { host: HOST, port: await freePort() };
  servers.start([...`--bind ${HOST} --port ${connection.port} --enable-debug-command local`.split(" "), ...flags]);
  await untilReady(servers, async () => servers.log.includes("Ready to accept connections"));
  const redis = new Redis(connection);
  onTestFinished(() => redis.disconnect());
  await redis.call("ACL", ..."SETUSER reader on >sesame ~* +@read +@connection +info".split(" "));
  return {
    redis,
    connection,
    url: `redis://reader:sesame@${HOST}:${connection.port}`,
    /** Returns the digest of all data, and the commands that Redis has denied. */
    traces: () => Promise.all([redis.call("DEBUG", "DIGEST"), redis.call("ACL", "LOG")]),
  };
}
