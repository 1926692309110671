import { cpSync, existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { openLazily } from "../src/index.ts";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";

const remove = (path: string) => rmSync(path, { recursive: true, maxRetries: 5 });

async function place() {
  const directory = join(await scratchDirectory(), "data");
  const { promise: failure, resolve: onError } = Promise.withResolvers();
  const message = expect.stringContaining(`${directory} is gone`);
  const gone = { code: "conflict", details: { reason: "directoryGone" }, message };
  return { directory, options: { directory, onError }, failure, gone };
}

test.each([
  ["a put", (aspen) => aspen.put("a", "2")],
  ["a large put", (aspen) => aspen.put("a", "x".repeat(2_000_000))],
  ["the first change of a document", (aspen, name = "unused") => aspen.documents.open(name).put("a", "2")],
  ["a change of a document", (aspen) => aspen.documents.open("notes").put("a", "2")],
])("%s fails after the directory was removed, and does not create it again", async (_name, write) => {
  const { directory, options, failure, gone } = await place();
  const aspen = await openForTest(options);
  await aspen.documents.create("notes");
  await aspen.documents.create("unused");
  await write(aspen, "notes");
  remove(directory);
  await expect(write(aspen)).rejects.toMatchObject(gone);
  expect(await failure).toMatchObject(gone);
  await aspen.close();
  expect(existsSync(directory)).toBe(false);
});

test("a node without calls stops, and leaves the state of a copy that has replaced its directory alone", async () => {
  const { directory, options, failure, gone } = await place();
  await (await openForTest(options)).close();
  cpSync(directory, `${directory}.copy`, { recursive: true });
  const stateOf = (path: string) =>
    readdirSync(join(path, "state"), { withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ name }) => [name, readFileSync(join(path, "state", name), "base64")]);
  const before = stateOf(`${directory}.copy`);
  const aspen = await openForTest(options);
  await aspen.put("a", "1");
  renameSync(directory, `${directory}.moved`);
  renameSync(`${directory}.copy`, directory);
  writeFileSync(join(directory, "node.address"), "of another node");
  expect(await failure).toMatchObject(gone);
  expect(stateOf(directory)).toEqual(before);
  expect(existsSync(join(directory, "node.address"))).toBe(true);
  expect(await (await openForTest({ directory: `${directory}.moved` })).get("a")).toBe("1");
});

test("EN3: neither a lazy client nor one that shares the directory continues with a new one", async () => {
  const { directory, options, failure, gone } = await place();
  await using owner = openLazily({ ...options, shared: true, secret: SECRET });
  await owner.ready();
  const guest = await openForTest({ ...options, shared: true });
  remove(directory);
  await expect(guest.put("a", "1")).rejects.toMatchObject(gone);
  await failure;
  await expect(owner.put("a", "1")).rejects.toMatchObject(gone);
  expect(existsSync(directory)).toBe(false);
  await openForTest({ directory, shared: true, secret: SECRET });
  await expect(owner.get("a")).rejects.toMatchObject(gone);
});

test("a member that loses its directory stops, and the other two continue", async () => {
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const places = await Promise.all(peers.map(place));
  const [, other] = await Promise.all(
    places.map(({ options }, index) =>
      openForTest({ ...options, listen: peers[index], peers, secret: SECRET, handOverMs: 1_000 }),
    ),
  );
  renameSync(places[0].directory, `${places[0].directory}.moved`);
  await other.put("a", "1");
  expect(await places[0].failure).toMatchObject(places[0].gone);
  expect(existsSync(places[0].directory)).toBe(false);
  expect(await other.get("a")).toBe("1");
});
