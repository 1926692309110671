import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { ChildProgram } from "../harness/child-program.ts";
import { cleanUpOnExit, TemporaryDirectory } from "../harness/clean-up.ts";
import { startRedisServer } from "../harness/redis-server.ts";
import type { Order } from "./subject.ts";

/** One of the compared systems. */
export interface Side {
  readonly name: string;
  /** Makes an empty data directory or server. */
  createData(): Promise<Data>;
}

export interface Data {
  /** Starts a program that uses the data. */
  start(): Subject;
  remove(): void;
}

export interface Subject {
  ask(order: Order): Promise<number>;
  close(): Promise<void>;
}

/** This limit should catch only a process that hangs. Filling a million keys takes a minute or two. */
const ORDER_MS_MAX = 900_000;

/** @param project a folder in which `aspen` is installed */
export function aspenSide(name: string, project: string, isTraced = false): Side {
  const sdk = isTraced ? [new URL("traced-sdk.ts", import.meta.url).href] : [];
  const script = subjectIn(project);
  return {
    name,
    async createData() {
      const { path, remove } = new TemporaryDirectory();
      return { start: () => startSubject(script, ["aspen", join(path, "data"), ...sdk]), remove };
    },
  };
}

export function redisSide(): Side {
  const script = subjectIn(join(import.meta.dirname, "../.."));
  return {
    name: "Redis",
    async createData() {
      const { port, stop } = await startRedisServer(["--save", ""]);
      return { start: () => startSubject(script, ["redis", String(port)]), remove: stop };
    },
  };
}

/** Writes `subject.ts` where it finds the packages of the project. */
function subjectIn(project: string): URL {
  const { path } = new TemporaryDirectory();
  const script = join(path, "subject.mjs");
  writeFileSync(script, stripTypeScriptTypes(readFileSync(new URL("subject.ts", import.meta.url), "utf8")));
  symlinkSync(resolve(project, "node_modules"), join(path, "node_modules"));
  return pathToFileURL(script);
}

function startSubject(script: URL, words: readonly string[]): Subject {
  // The child inherits no flags, because the source condition would make it look for TypeScript sources.
  const worker = new ChildProgram<Order, number>(script, words, { execArgv: [] });
  const kill = cleanUpOnExit(() => worker.process.kill("SIGKILL"));
  return {
    ask: (order) => worker.ask(order, ORDER_MS_MAX),
    async close() {
      await worker.ask({ kind: "close" }, ORDER_MS_MAX);
      await worker[Symbol.asyncDispose]();
      kill();
    },
  };
}
