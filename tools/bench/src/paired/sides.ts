import { join } from "node:path";
import { bundleInto, REDIS_PROJECT } from "../harness/bundled-program.ts";
import { ChildProgram, USES_INSTALLED } from "../harness/child-program.ts";
import { TemporaryDirectory } from "../harness/clean-up.ts";
import { startRedisServer } from "../harness/redis-server.ts";
import type { Subject } from "./subject.ts";

/** One of the compared systems. */
export interface Side {
  readonly name: string;
  /** Makes an empty data directory or server. */
  createData(): Promise<Data>;
}

export interface Data {
  /** Starts a program that uses the data. */
  start(): ChildProgram<Subject>;
  remove(): void;
}

/** This limit should catch only a process that hangs. Filling a million keys takes a minute or two. */
const OPTIONS = { ...USES_INSTALLED, timeoutMs: 900_000 };
const SUBJECT = new URL("subject.ts", import.meta.url);

/** @param project a folder in which `aspen` is installed */
export async function aspenSide(name: string, project: string, isTraced = false): Promise<Side> {
  const sdk = isTraced ? [new URL("traced-sdk.ts", import.meta.url).href] : [];
  const script = await bundleInto(project, SUBJECT);
  return {
    name,
    async createData() {
      const { path, remove } = new TemporaryDirectory();
      return { start: () => new ChildProgram(script, ["aspen", join(path, "data"), ...sdk], OPTIONS), remove };
    },
  };
}

export async function redisSide(): Promise<Side> {
  const script = await bundleInto(REDIS_PROJECT, SUBJECT);
  return {
    name: "Redis",
    async createData() {
      const { port, stop } = await startRedisServer(["--save", ""]);
      return { start: () => new ChildProgram(script, ["redis", String(port)], OPTIONS), remove: stop };
    },
  };
}
