import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { connect, text, type AspenClient } from "../src/index.ts";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";

const put = (aspen: AspenClient, value: string) => aspen.withCodec(text()).put({ key: "key", value });
const get = async (aspen: AspenClient) => (await aspen.store.get({ key: "key" })).entry?.value;

test("a directory that ran alone grows to three, after one instance was started with a wrong secret", async () => {
  const root = await scratchDirectory();
  const ports = await freePorts(3);
  const peers = ports.map((port) => `localhost:${port}`);
  const instance = (index: number) => ({
    directory: join(root, String(index)),
    listen: peers[index],
    peers,
    secret: SECRET,
  });
  const alone = await openForTest({ directory: instance(0).directory });
  await put(alone, "a");
  await expect(openForTest({ directory: instance(0).directory })).rejects.toThrow(
    `open already, in this process ${process.pid}`,
  );
  await alone.close();

  const giveUp = new AbortController();
  const onWaiting = (reason: string) => (reason.includes(`${peers[0]} cannot be reached`) ? giveUp.abort() : undefined);
  const wrong = openForTest({ ...instance(1), secret: `not ${SECRET}`, signal: giveUp.signal, onWaiting });
  await expect(wrong).rejects.toThrow(/open was aborted: .*ECONNREFUSED/);

  const [second, third, first] = await Promise.all([
    openForTest(instance(1)),
    openForTest(instance(2)),
    openForTest(instance(0)),
  ]);
  expect((await third.cluster.currentState()).membership.voters).toHaveLength(3);
  await first.close();
  expect(await get(second)).toEqual(Uint8Array.of(97));
  await put(third, "b");
  await using remote = await connect(await readFile(join(root, "1/ticket"), "utf8"), { deadlineMs: 60_000 });
  expect(await get(remote)).toEqual(Uint8Array.of(98));
  await expect(openForTest({ directory: instance(0).directory })).rejects.toThrow("belongs to a cluster of 3 nodes");
});

test("the deadline ends the wait, and a path that is no directory is refused", async () => {
  const directory = await scratchDirectory();
  const [port] = await freePorts(1);
  const options = { directory, listen: "127.0.0.1:0", peers: [`127.0.0.1:${port}`], secret: SECRET, deadlineMs: 50 };
  await expect(openForTest(options)).rejects.toMatchObject({ code: "timeout" });
  await writeFile(join(directory, "file"), "");
  await expect(openForTest({ directory: join(directory, "file") })).rejects.toMatchObject({ code: "invalid_request" });
});
