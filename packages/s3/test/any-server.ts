import { backupDestinationCases } from "@aspenjs/store-tests";
import { expect, test } from "vitest";
import { FULL, s3Error, SLOW_DOWN } from "@aspenjs/helpers/s3-proxy";
import { content, expectFailure, sceneAt, signal, TWO_PARTS, type Server } from "./scene.ts";

/** The tests that run against the fake and against a real server. */
export function testContract(server: () => Server): void {
  test.for(backupDestinationCases)("$name", async (each) => {
    const { open, uploads } = await sceneAt(server());
    await each.run({ open });
    expect(await uploads()).toEqual([]);
  });

  test("a folder sees and removes nothing of its neighbours and subfolders", async () => {
    const { destination, s3, folder, uploads } = await sceneAt(server());
    for (const key of ["/a1", "/a1", "/a1", "/a2", "/a3", "/b", "/a/a", "/staging/a", "2/a"]) {
      await s3.putObject({ Bucket: server().bucket, Key: folder + key, Body: "x" });
      await s3.createMultipartUpload({ Bucket: server().bucket, Key: folder + key });
    }
    expect((await destination.list("", signal)).map(({ name }) => name)).toEqual(["a1", "a2", "a3", "b"]);
    await destination.removeUnfinished("a", signal);
    expect(await uploads()).toEqual(["/a/a", "/b", "/staging/a", "2/a"]);
    await expectFailure(destination.remove("staging/a", signal), "invalid_request");
  });

  test("a missing bucket is unavailable, and not empty", async () => {
    const { destination, read } = await sceneAt(server(), { bucket: "missing" });
    await expectFailure(destination.list("", signal), "unavailable", "create the bucket");
    await expectFailure(read("a"), "unavailable", "create the bucket");
    await expectFailure(destination.removeUnfinished("", signal), "unavailable", "create the bucket");
  });
}

export function testFaults(server: () => Server): void {
  test.for([
    ["part", SLOW_DOWN],
    ["part", { kind: "cut", afterBytes: 100_000 }],
    ["complete", s3Error(200, "InternalError")],
    ["get", SLOW_DOWN],
    ["get", { kind: "cut", afterBytes: 1_000_000 }],
  ] as const)("a transfer outlasts a fault of %s: %j", async ([operation, fault]) => {
    const { destination, inject, read, sent } = await sceneAt(server());
    inject(operation, fault, 1);
    await destination.write("a", content(TWO_PARTS), signal);
    expect((await read("a")).equals(TWO_PARTS)).toBe(true);
    expect(sent(operation)).toHaveLength(operation === "part" ? 3 : 2);
  });

  test.for([
    ["part", FULL, "disk_full"],
    ["part", SLOW_DOWN, "unavailable"],
    ["complete", s3Error(200, "InternalError"), "unavailable"],
    ["complete", { kind: "answer", status: 200, body: "  " }, "unavailable"],
  ] as const)("a lasting fault of %s aborts the upload: %j", async ([operation, fault, code]) => {
    const { destination, inject, uploads } = await sceneAt(server(), {}, { AWS_MAX_ATTEMPTS: "1" });
    inject(operation, fault);
    await expectFailure(destination.write("a", content(TWO_PARTS), signal), code);
    expect(await uploads()).toEqual([]);
    expect(await destination.list("", signal)).toEqual([]);
  });

  test("a signal ends a stalled upload, which is then aborted", async () => {
    const { destination, proxy, uploads } = await sceneAt(server());
    const stopping = new AbortController();
    proxy.onRequest = ({ operation }) => {
      if (operation !== "part") return undefined;
      stopping.abort("stopped");
      return { kind: "stall" };
    };
    await expect(destination.write("a", content(TWO_PARTS), stopping.signal)).rejects.toBe("stopped");
    await destination.close();
    expect(await uploads()).toEqual([]);
  });

  test("a download does not continue in another version of the file", async () => {
    const { destination, inject } = await sceneAt(server());
    await destination.write("a", content(Buffer.alloc(2_000_000, 1)), signal);
    inject("get", { kind: "cut", afterBytes: 1_000_000 }, 1);
    const chunks = destination.read("a", signal) as AsyncGenerator<Uint8Array>;
    await chunks.next();
    await destination.write("a", content(Buffer.alloc(2_000_000, 2)), signal);
    await expectFailure(Array.fromAsync(chunks), "unavailable", "other content");
  });
}
