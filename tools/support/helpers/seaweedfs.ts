/** A real S3 server on loopback, for the long tests. The first use installs it from conda-forge. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, globSync } from "node:fs";
import { mkdir, mkdtemp, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { freePorts } from "./free-ports.ts";
import { S3_CREDENTIALS, s3Variables } from "./s3-variables.ts";
import { ROOT_DIRECTORY } from "./workspace.ts";

const VERSION = "4.18";
const START_MS_MAX = 120_000;
const PORT_FLAGS = ["s3", "filer", "master", "volume"].flatMap((part) => [`-${part}.port`, `-${part}.port.grpc`]);

export interface SeaweedFs {
  readonly endpoint: string;
  /** A bucket that exists and is empty. The credentials cannot create another. */
  readonly bucket: string;
  /** See `s3Variables`. */
  readonly env: Record<string, string | undefined>;
  /** Ends the server, and removes its data. */
  stop(): Promise<void>;
}

/** @param options `volumeDirectory` takes the content of objects; a small file system there makes the server fill up */
export async function startSeaweedFs(options: { readonly volumeDirectory?: string } = {}): Promise<SeaweedFs> {
  const program = await install();
  const directory = await mkdtemp(join(tmpdir(), "weed-"));
  const identity = { name: "test", credentials: [S3_CREDENTIALS], actions: ["Read", "Write", "List"] };
  await writeFile(join(directory, "s3.json"), JSON.stringify({ identities: [identity] }));
  const ports = await freePorts(PORT_FLAGS.length);
  const child = spawn(program, wordsOf(directory, options.volumeDirectory ?? directory, ports), {
    cwd: directory,
    env: { HOME: directory, WEED_MASTER_VOLUME_GROWTH_COPY_1: "1" },
    stdio: ["ignore", "ignore", "pipe"],
  });
  let log = "";
  child.stderr.on("data", (chunk) => (log = (log + String(chunk)).slice(-4000)));
  const closed = once(child, "close");
  const kill = (): void => void child.kill("SIGKILL");
  process.once("exit", kill);
  const stop = async (): Promise<void> => {
    process.off("exit", kill);
    kill();
    await closed;
    // No flag moves these sockets, and a killed server leaves them behind.
    for (const socket of globSync(`/tmp/seaweedfs-*-grpc-{${ports.join(",")}}.sock`)) await rm(socket, { force: true });
    await rm(directory, { recursive: true, force: true });
  };
  const [endpoint, bucket] = [`http://127.0.0.1:${ports[0]}`, "backups"];
  for (const endMs = Date.now() + START_MS_MAX; ; await delay(200)) {
    try {
      await request("GET", `${endpoint}/status`);
      // The master takes some seconds to elect itself, and writes would wait for that.
      await request("GET", `http://127.0.0.1:${ports[4]}/dir/assign?collection=${bucket}`);
      // A file that is stored through the filer creates the bucket.
      const probe = `http://127.0.0.1:${ports[2]}/buckets/${bucket}/probe`;
      await request("PUT", probe, "probe");
      await request("DELETE", probe);
      return { endpoint, bucket, env: s3Variables(endpoint), stop };
    } catch (cause) {
      if (child.exitCode === null && Date.now() < endMs) continue;
      await stop();
      throw new Error(`SeaweedFS did not start:\n${log}`, { cause });
    }
  }
}

function wordsOf(directory: string, volumeDirectory: string, ports: readonly number[]): string[] {
  return [
    "-logtostderr=true",
    "server",
    "-ip=127.0.0.1",
    "-ip.bind=127.0.0.1",
    ...PORT_FLAGS.map((flag, index) => `${flag}=${ports[index]}`),
    `-dir=${volumeDirectory}`,
    `-master.dir=${directory}`,
    "-master.peers=none",
    "-master.telemetry=false",
    "-volume.max=100",
    "-volume.minFreeSpace=0",
    "-filer.localSocket=filer.sock",
    "-s3",
    "-s3.config=s3.json",
    "-s3.localSocket=s3.sock",
    "-s3.port.iceberg=0",
  ];
}

async function request(method: string, url: string, body: string | null = null): Promise<void> {
  const response = await fetch(url, { method, body, signal: AbortSignal.timeout(20_000) });
  const text = await response.text();
  if (!response.ok) throw new Error(`${method} ${url}: ${response.status} ${text}`);
}

async function install(): Promise<string> {
  const program = join(ROOT_DIRECTORY, "node_modules/.cache/seaweedfs", `weed-${VERSION}`);
  if (existsSync(program)) return program;
  await mkdir(dirname(program), { recursive: true });
  // Tests that start at the same time each install on their own, and then move the one file that is needed.
  const staged = await mkdtemp(`${program}-`);
  const words = ["create", "--yes", "--prefix", join(staged, "env"), "--override-channels", "--channel", "conda-forge"];
  try {
    await promisify(execFile)("micromamba", [...words, `seaweedfs==${VERSION}`]);
    await rename(join(staged, "env/bin/weed"), program);
    return program;
  } catch (cause) {
    const remedy = `put micromamba on the PATH, or copy the program "weed" to ${program}`;
    throw new Error(`SeaweedFS ${VERSION} cannot be installed from conda-forge; ${remedy}`, { cause });
  } finally {
    await rm(staged, { recursive: true, force: true });
  }
}
