/** A service of three instances and two workers, each in its own process, that backs up to an S3 server. */
import { randomBytes } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@aspenjs/embedded";
import { freePorts } from "@aspenjs/helpers/free-ports";
import { startS3Proxy, type S3Proxy } from "@aspenjs/helpers/s3-proxy";
import type { SeaweedFs } from "@aspenjs/helpers/seaweedfs";
import { vi } from "vitest";
import { InstanceProcess } from "../../src/instance-process.ts";
import type { BackedUpInstance } from "../programs/backed-up-instance.ts";
import { folderAt } from "./bucket.ts";

export type Service = Awaited<ReturnType<typeof createService>>;

export const WORKERS = ["first", "second"];
export const KEEP = 2;
/** This time limit only serves to detect a hang. */
export const PATIENT = { timeout: 180_000, interval: 500 };
const PROGRAM = new URL("../programs/backed-up-instance.ts", import.meta.url);

/** Polls until the check returns a truthy value. */
export function until<Value>(check: () => Value | Promise<Value>) {
  return vi.waitUntil(check, PATIENT);
}

/** Returns the command that runs a program with these variables set or unset. */
export function withVariables(variables: Record<string, string | undefined>): string[] {
  const entries = Object.entries(variables);
  const unset = entries.flatMap(([name, value]) => (value === undefined ? ["-u", name] : []));
  const set = entries.flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`));
  return ["env", ...unset, ...set, "NODE_NO_WARNINGS=1"];
}

function startProgram(variables: Record<string, string | undefined>): InstanceProcess<BackedUpInstance> {
  return new InstanceProcess(PROGRAM, [], withVariables(variables));
}

export async function createService(server: SeaweedFs, name: string) {
  const resources = new AsyncDisposableStack();
  const root = await mkdtemp(join(tmpdir(), "aspen-lost-disks-"));
  const deleteDisks = () => rm(root, { recursive: true, force: true });
  resources.defer(deleteDisks);
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const secret = randomBytes(32).toString("hex");
  const backups = { to: `s3://${server.bucket}/${name}`, everyMs: 6_000, keep: KEEP, restore: "latest" } as const;
  // Each instance has its own proxy, so that the requests show which of them has restored.
  const proxies = await Promise.all(peers.map(() => startS3Proxy(server.endpoint)));
  for (const proxy of proxies) resources.defer(() => proxy.stop());
  const run = (variables = {}) => resources.adopt(startProgram(variables), (child) => child.stop());
  let instances: InstanceProcess<BackedUpInstance>[] = [];
  const reports = () => Promise.all(instances.map((instance) => instance.call("report")));
  const kill = () => Promise.all(instances.map((instance) => instance.stop()));
  return {
    proxies,
    folder: resources.use(folderAt(server, name)),
    reports,
    kill,
    deleteDisks,
    /** Starts the instances, always with the same options, and does not wait for `open`. */
    async start(variables = {}) {
      instances = proxies.map((proxy) => run({ ...proxy.env, ...variables }));
      for (const [index, listen] of peers.entries()) {
        await instances[index]?.call("serve", {
          directory: join(root, `${index}`),
          listen,
          peers,
          secret,
          backups,
        });
      }
    },
    opened: () => until(async () => (await reports()).every(({ clusterId }) => clusterId !== undefined)),
    /** @returns the last reports */
    async close() {
      await Promise.all(instances.map((instance) => instance.call("close")));
      const last = await reports();
      await kill();
      return last;
    },
    startWorkers: () => Promise.all(WORKERS.map((worker) => run().call("work", worker, peers, secret))),
    connect: () => connect({ peers, secret, deadlineMs: 60_000 }),
    /** Replaces the faults of all proxies. */
    inject(onRequest: S3Proxy["onRequest"] = () => undefined) {
      for (const proxy of proxies) proxy.onRequest = onRequest;
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}
