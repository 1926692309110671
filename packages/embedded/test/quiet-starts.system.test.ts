/** Operators alert on warnings, so a cluster in which nothing is wrong logs none. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, onTestFinished, test } from "vitest";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";

const NODE_PROGRAM = join(import.meta.dirname, "../../../apps/node/src/main.ts");
const PINO_WARN = 40;

type Start = (index: number, listed: readonly number[]) => Promise<() => Promise<unknown>>;

async function place() {
  const [root, ports] = [await scratchDirectory(), await freePorts(6)];
  const warnings: string[] = [];
  const log = {
    step: "",
    warnings,
    note: (index: number, line: string) => warnings.push(`${log.step}, ${index}: ${line}`),
  };
  return { root, log, addressOf: (index: number) => `127.0.0.1:${ports[index]}` };
}

/** Each start resolves when the node is ready, with the function that stops it. */
async function goThroughLife(start: Start, log: { step: string }, isDeployed: boolean): Promise<void> {
  const first = [0, 1, 2];
  log.step = "first start";
  const stops = await Promise.all([2, 0, 1].map((index) => start(index, first)));
  log.step = "restart of one";
  await stops[0]?.();
  stops[0] = await start(2, first);
  log.step = "restart of all";
  await Promise.all(stops.map((stop) => stop()));
  stops.splice(0, 3, ...(await Promise.all(first.map((index) => start(index, first)))));
  for (const index of isDeployed ? [3, 4, 5] : [3]) {
    log.step = `instance ${index} joins`;
    stops.push(await start(index, [index - 2, index - 1, index]));
    log.step = `instance ${index - 3} leaves`;
    await stops.shift()?.();
  }
  log.step = "stop of all";
  await Promise.all(stops.map((stop) => stop()));
}

test("instances that start, restart and are replaced one by one log no warning", { timeout: 400_000 }, async () => {
  const { root, log, addressOf } = await place();
  const onWarning = (warning: Error) => log.note(-1, warning.message);
  process.on("warning", onWarning);
  onTestFinished(() => void process.off("warning", onWarning));
  const start: Start = async (index, listed) => {
    const logger = {
      child: () => logger,
      log(level: string, message: string, fields?: object) {
        if (level === "warn" || level === "error") log.note(index, `${message} ${JSON.stringify(fields)}`);
      },
    };
    const [directory, peers] = [join(root, String(index)), listed.map(addressOf)];
    const aspen = await openForTest({ directory, listen: addressOf(index), peers, secret: SECRET, logger });
    await aspen.put(`key/${index}`, "value", { ttlMs: 3_600_000 });
    return () => aspen.close();
  };
  await goThroughLife(start, log, true);
  expect(log.warnings).toEqual([]);
});

test("processes of aspen-node that start, restart and join log no warning", { timeout: 400_000 }, async () => {
  const { root, log, addressOf } = await place();
  const secretFile = join(root, "secret");
  await writeFile(secretFile, "5a".repeat(32), { mode: 0o600 });
  const start: Start = async (index, listed) => {
    const [directory, readyFile] = [join(root, String(index)), join(root, `${index}.ready`)];
    const flags = [
      "--data-dir",
      directory,
      "--secret-file",
      secretFile,
      "--ready-file",
      readyFile,
      "--exit-with-parent",
    ];
    const addresses = ["--listen", addressOf(index), "--peers", listed.map(addressOf).join()];
    await rm(readyFile, { force: true });
    const child = spawn(process.execPath, ["--conditions=@aspenjs/source", NODE_PROGRAM, ...flags, ...addresses]);
    const ended = once(child, "close");
    onTestFinished(async () => void (child.kill("SIGKILL"), await ended));
    createInterface(child.stderr).on("line", (line) => {
      if (!line.startsWith("{") || JSON.parse(line).level >= PINO_WARN) log.note(index, line);
    });
    await expect.poll(() => existsSync(readyFile), { timeout: 180_000 }).toBe(true);
    return () => (child.kill("SIGTERM"), ended);
  };
  await goThroughLife(start, log, false);
  expect(log.warnings).toEqual([]);
});
