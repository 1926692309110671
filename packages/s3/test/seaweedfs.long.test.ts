import { execFile, execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { startSeaweedFs, type SeaweedFs } from "@aspenjs/helpers/seaweedfs";
import { testContract, testFaults } from "./any-server.ts";
import { content, expectFailure, sceneAt, signal, TWO_PARTS } from "./scene.ts";

const SLOW = { timeout: 300_000 };
let server: SeaweedFs;
beforeAll(async () => {
  server = await startSeaweedFs();
}, SLOW.timeout);
afterAll(() => server?.stop());

function transfer(folder: string, mebibytes: number) {
  const program = join(import.meta.dirname, "programs/transfer.ts");
  return promisify(execFile)(process.execPath, [
    "--conditions=@aspenjs/source",
    program,
    server.bucket,
    folder,
    String(mebibytes),
  ]);
}

testContract(() => server);
testFaults(() => server);

test("lists more than 1,000 objects, and removes more than 1,000 uploads", SLOW, async () => {
  const { destination, s3, folder, sent, uploads } = await sceneAt(server);
  const names = Array.from({ length: 1050 }, (_, index) => `a-${index}`).toSorted();
  for (const name of names) {
    const object = { Bucket: server.bucket, Key: `${folder}/${name}` };
    await Promise.all([s3.putObject({ ...object, Body: "x" }), s3.createMultipartUpload(object)]);
  }
  expect((await destination.list("a-", signal)).map(({ name }) => name)).toEqual(names);
  expect(sent("list")).toHaveLength(2);
  await destination.removeUnfinished("a-", signal);
  expect(sent("abort")).toHaveLength(names.length);
  expect(await uploads()).toEqual([]);
});

test.for(["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"])("a wrong %s is forbidden", async (name) => {
  const { destination, read } = await sceneAt(server, {}, { [name]: "wrong" });
  await expectFailure(destination.list("", signal), "forbidden", name);
  await expectFailure(read("a"), "forbidden", name);
  await expectFailure(destination.write("a", content(TWO_PARTS), signal), "forbidden", name);
});

// The SDK arms timeouts of 6 s and more in another way than shorter ones, and the real timeout is such a long one.
test.for([
  ["begin", undefined],
  ["part", 100_000],
  ["get", 100_000],
  ["list", 20],
] as const)("%s outlasts a stall after %s bytes", SLOW, async ([operation, afterBytes]) => {
  const { destination, inject, read, sent } = await sceneAt(server, { silenceMsMax: 6000 });
  inject(operation, { kind: "stall", ...(afterBytes && { afterBytes }) }, 1);
  await destination.write("a", content(TWO_PARTS), signal);
  expect((await read("a")).equals(TWO_PARTS)).toBe(true);
  expect(await destination.list("", signal)).toHaveLength(1);
  expect(sent(operation).length).toBeGreaterThan(operation === "part" ? 2 : 1);
});

test("a slow producer or consumer is no stall", SLOW, async () => {
  const { destination } = await sceneAt(server, { silenceMsMax: 2000 });
  async function* slow() {
    yield TWO_PARTS;
    await delay(4500);
  }
  await destination.write("a", slow(), signal);
  const chunks: Uint8Array[] = [];
  for await (const chunk of destination.read("a", signal)) if (chunks.push(chunk) === 1) await delay(4500);
  expect(Buffer.concat(chunks).equals(TWO_PARTS)).toBe(true);
});

test("a killed upload leaves no file, and removeUnfinished frees its parts", SLOW, async () => {
  const { destination, folder, proxy, uploads } = await sceneAt(server);
  const running = transfer(folder, 40);
  proxy.onRequest = ({ query }) => void (query.get("partNumber") === "3" && running.child.kill("SIGKILL"));
  await expect(running).rejects.toMatchObject({ signal: "SIGKILL" });
  expect(await destination.list("", signal)).toEqual([]);
  expect(await uploads()).toEqual(["/a"]);
  await destination.removeUnfinished("a", signal);
  expect(await uploads()).toEqual([]);
});

test("memory stays level while 512 MiB go up and down", SLOW, async () => {
  const { folder } = await sceneAt(server);
  const measured = JSON.parse((await transfer(folder, 512)).stdout);
  console.log(measured);
  expect(measured.byteLength).toBe(512 * 2 ** 20);
  expect(measured.writeGrowthBytes).toBeLessThan(64 * 2 ** 20);
  // The chunks of a download stay until the next garbage collection.
  expect(measured.growthBytes).toBeLessThan(256 * 2 ** 20);
});

test("a server with a full disk fails the write, and keeps the earlier file", SLOW, async (context) => {
  const volumeDirectory = mkdtempSync(join(tmpdir(), "full-"));
  onTestFinished(() => rmdirSync(volumeDirectory));
  const mounted = spawnSync("mount", ["-t", "tmpfs", "-o", "size=12m", "none", volumeDirectory]);
  context.skip(mounted.status !== 0, "mounting a tmpfs needs root");
  onTestFinished(() => void execFileSync("umount", [volumeDirectory]));
  const small = await startSeaweedFs({ volumeDirectory });
  onTestFinished(() => small.stop());
  const { destination, read, uploads } = await sceneAt(small, {}, { AWS_MAX_ATTEMPTS: "1" });
  await destination.write("a", content("old"), signal);
  // SeaweedFS reports a full disk only as an internal error.
  await expectFailure(destination.write("a", content(TWO_PARTS, TWO_PARTS), signal), "unavailable", "free space");
  expect(String(await read("a"))).toBe("old");
  expect(await uploads()).toEqual([]);
});
