import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { open } from "@aspenjs/embedded";
import { onTestFinished } from "vitest";
import { copyExamples, linkSources } from "../../../../docs/manual/installation.ts";
import { freePorts } from "../../../../support/helpers/free-ports.ts";

export const WAIT = { timeout: 300_000, interval: 20 };
export const HOUR_MS = 3_600_000;

export interface NamedJob {
  readonly name: string;
  readonly data: unknown;
}

export function closedLater<Thing extends { close(): unknown }>(thing: Thing): Thing {
  onTestFinished(async () => void (await thing.close()), 60_000);
  return thing;
}

export function temporaryDirectory(parent = tmpdir()): string {
  const directory = mkdtempSync(join(parent, "aspen-from-redis-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

export async function startInstances(count: number) {
  const peers = (await freePorts(count)).map((port) => `127.0.0.1:${port}`);
  const secret = randomUUID();
  const instances = await Promise.all(
    peers.map((listen) => open({ directory: temporaryDirectory(), listen, peers, secret })),
  );
  closedLater({ close: () => Promise.all(instances.map((instance) => instance.close())) });
  const aspen = instances[0] as (typeof instances)[number];
  return { aspen, instances, env: { PEERS: peers.join(","), ASPEN_SECRET: secret } };
}

/**
 * Starts `examples/from-redis`. It runs on the sources, unless `ASPEN_EXAMPLE_PROJECT` names a project in which `aspen`
 * and `ioredis` are installed.
 */
export function startCopy(variables: Record<string, string>, ...words: string[]) {
  const installed = process.env["ASPEN_EXAMPLE_PROJECT"];
  const cwd = temporaryDirectory(installed);
  const [node, ...flags] = installed === undefined ? linkSources(cwd).node : [process.execPath];
  copyExamples("examples/from-redis", cwd);
  const env = { ...process.env, REDIS_URL: "", PEERS: "", ASPEN_TICKET: "", ...variables };
  // The small old space fails a copy whose memory grows. The large new space keeps its collections rare.
  const heap = ["--max-old-space-size=128", "--min-semi-space-size=32", "--max-semi-space-size=32"];
  const child = spawn(node, [...flags, ...heap, "copy.ts", ...words], { cwd, env });
  onTestFinished(() => void child.kill("SIGKILL"));
  const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]).then(([list, log]) => ({
    status: child.exitCode ?? child.signalCode,
    lines: list.split("\n").slice(0, -1).sort(),
    log,
  }));
  return { child, ended };
}

export function copy(...given: Parameters<typeof startCopy>) {
  return startCopy(...given).ended;
}
