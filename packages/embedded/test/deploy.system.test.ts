import { spawn } from "node:child_process";
import { once } from "node:events";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { amount } from "@aspenjs/helpers/amount";
import { expect, onTestFailed, onTestFinished, test } from "vitest";
import { freePorts, scratchDirectory, SECRET } from "./places.ts";

const PROGRAM = join(import.meta.dirname, "programs/deployed-instance.ts");
const PEAK = amount({ small: 5, large: 8 });
/** How many instances are replaced in each order: the new one starts first, or the old one stops first. */
const REPLACED = amount({ small: 1, large: 3 });

const numbers = (first: number, length: number) => Array.from({ length }, (_, offset) => first + offset);

test(
  `under load, 3 instances grow to ${PEAK}, shrink to 3, and are replaced in both orders`,
  { timeout: 600_000 },
  async () => {
    const root = await scratchDirectory();
    const addresses = (await freePorts(PEAK + 2 * REPLACED)).map((port) => `127.0.0.1:${port}`);
    const [acknowledged, reasons, instances] = [[], [], []];
    const history = [];
    const note = (number: number, event: string) => {
      history.push(
        `${Math.round(performance.now() / 1_000)} s, ${acknowledged.length} writes, instance ${number}: ${event}`,
      );
    };
    // A timeout does not say which step hangs.
    onTestFailed(() => console.log(history.join("\n")));

    async function start(number: number, list: readonly number[]): Promise<void> {
      const directory = join(root, String(number));
      const options = {
        directory,
        listen: addresses[number],
        peers: list.map((each) => addresses[each]),
        secret: SECRET,
      };
      const words = ["--conditions=@aspenjs/source", PROGRAM, `copy-${number}`, JSON.stringify(options)];
      const child = spawn(process.execPath, words, { stdio: ["pipe", "pipe", "inherit"] });
      const ended = once(child, "close");
      onTestFinished(async () => void (child.kill("SIGKILL"), await ended));
      createInterface(child.stdout).on("line", (line) => {
        const [kind, ...rest] = line.split(" ");
        if (kind !== "acknowledged") note(number, line.slice(0, 200));
        if (kind === "acknowledged") acknowledged.push(rest);
        else if (kind === "waiting") reasons.push(line);
        else child.emit(kind, JSON.parse(rest.join(" ")));
      });
      const next = async (kind: string) =>
        (
          await Promise.race([once(child, kind), ended.then(() => expect.unreachable(`instance ${number} has ended`))])
        )[0];
      instances[number] = {
        nodeId: await next("ready"),
        ask: (written) => (child.stdin.write(`${JSON.stringify(written)}\n`), next("answer")),
        async remove() {
          note(number, "stopping");
          child.kill("SIGTERM");
          expect(await ended).toEqual([0, null]);
          note(number, "stopped");
          await rm(directory, { recursive: true });
        },
      };
    }

    await Promise.all(numbers(0, 3).map((number) => start(number, numbers(0, 3))));
    await Promise.all(numbers(3, PEAK - 3).map((number) => start(number, numbers(0, PEAK))));
    // The first instances are the voters, so a majority of the voters or all of them go at once.
    await Promise.all(numbers(0, PEAK - 3).map((number) => instances[number].remove()));
    for (const old of numbers(PEAK - 3, REPLACED)) {
      await start(old + 3, numbers(old + 1, 3));
      await instances[old].remove();
    }
    for (const old of numbers(PEAK - 3 + REPLACED, REPLACED)) {
      await instances[old].remove();
      await start(old + 3, numbers(old + 1, 3));
    }

    const last = instances.slice(-3);
    await Promise.all(last.map((instance) => instance.ask([])));
    const voters = last.map(({ nodeId }) => nodeId).toSorted((left, right) => left - right);
    for (const instance of last) {
      let missing = acknowledged;
      const askAgain = async () => ({ missing } = await instance.ask(missing));
      await expect.poll(askAgain, { timeout: 120_000, interval: 500 }).toEqual({ missing: [], voters, learners: [] });
    }
    expect(new Set(acknowledged.map(([kind]) => kind))).toEqual(new Set(["key", "large", "entry", "job"]));
    expect(reasons.filter((reason) => reason.includes("recover"))).toEqual([]);
  },
);
