/** What differs on macOS, on Windows and in containers, as far as any system can check it. */
import { mkdtemp, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { readOrCreateOwnSecret } from "@aspenjs/data-directory/internal/fs";
import { openDefaultNode } from "../src/default/index.ts";

interface Connection {
  readonly name: string;
  pragma(this: Connection, source: string, options?: { readonly simple: boolean }): unknown;
}

let directory = "";
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-platforms-"));
});
afterEach(async () => {
  vi.restoreAllMocks();
  await rm(directory, { recursive: true });
});

test("the state, the catalog of blobs and documents ask macOS to flush the drive", async () => {
  const requireOfStateMachine = createRequire(new URL("../../state-machine/package.json", import.meta.url));
  const pragma = vi.spyOn(
    (requireOfStateMachine("better-sqlite3") as { readonly prototype: Connection }).prototype,
    "pragma",
  );
  const secret = await readOrCreateOwnSecret(directory, createSystemRandom());
  const node = await openDefaultNode({ dataDirectory: directory, secret, listen: ["/ip4/127.0.0.1/tcp/0"] });
  try {
    await node.start();
    await node.controller.init([node.record]);
    await node.documents.create("notes");
    const writers = pragma.mock.contexts.filter((_, call) => pragma.mock.calls[call]?.[0] === "journal_mode = WAL");
    const settings = writers.map((writer) => [
      basename(writer.name),
      ...["fullfsync", "checkpoint_fullfsync"].map((name) => writer.pragma(name, { simple: true })),
    ]);
    expect(settings).toEqual(Array.from({ length: 3 }, () => [expect.any(String), 1, 1]));
  } finally {
    await node.stop();
  }
});
