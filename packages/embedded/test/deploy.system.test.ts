import { spawn } from "node:child_process";
import { once } from "node:events";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, onTestFailed, onTestFinished, test } from "vitest";
import { freePorts, scratchDirectory, SECRET } from "./places.ts";

const PROGRAM = join(import.meta.dirname, "programs/deployed-instance.ts");

test(
  "under load, 3 instances grow to 8, shrink to 3, and are all replaced in both orders",
  { timeout: 600_000 },
  async () => {
    const root = await scratchDirectory();
    const addresses = (await freePorts(14)).map((port) => `127.0.0.1:${port}`);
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

    await Promise.all([0, 1, 2].map((number) => start(number, [0, 1, 2])));
    await Promise.all([3, 4, 5, 6, 7].map((number) => start(number, [0, 1, 2, 3, 4, 5, 6, 7])));
    // All three voters are among those that go.
    await Promise.all([0, 1, 2, 3, 4].map((number) => instances[number].remove()));
    for (const old of [5, 6, 7]) {
      await start(old + 3, [old + 1, old + 2, old + 3]);
      await instances[old].remove();
    }
    for (const old of [8, 9, 10]) {
      await instances[old].remove();
      await start(old + 3, [old + 1, old + 2, old + 3]);
    }

    const last = instances.slice(11);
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
