import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";
import { expect } from "vitest";
import { openBlobStore } from "../src/fs/open-blob-store.ts";
import { createMemoryBlobStore } from "../src/memory/create-memory-blob-store.ts";
import { sampleContent } from "../src/testing/sample-content.ts";
import { BlobServer } from "../src/transfer/blob-server.ts";
import { BLOBS_PROTOCOL } from "../src/transfer/wire.ts";

const MIB = 1_048_576;
const RECEIVER = fileURLToPath(new URL("./programs/fetch-blob.ts", import.meta.url));

/** Kills a receiver again and again, and counts what the provider has sent in all. */
export async function killReceivers(seed: number, killCount: number, byteLength: number): Promise<void> {
  const random = new SeededRandom(seed);
  const source = createMemoryBlobStore();
  const content = sampleContent(byteLength, seed);
  const { hash } = await source.add(content);
  const gate = { mayConnect: () => true, mayUse: () => true };
  const provider = await createLibp2pTransport({ listen: ["/ip4/127.0.0.1/tcp/0"], gate });
  const server = new BlobServer(source, () => true);
  let sentBytes = 0;
  provider.handle(BLOBS_PROTOCOL, {
    onStream: (stream) => {
      const write = stream.write.bind(stream);
      stream.write = async (frame) => {
        await write(frame);
        sentBytes += frame.byteLength;
      };
      return server.serve(stream);
    },
  });
  await provider.start();
  const directory = await mkdtemp(join(tmpdir(), "aspen-blob-kill-"));
  const killsAtBytes = Array.from({ length: killCount }, () => random.below(byteLength)).toSorted((a, b) => a - b);
  const parameters = [directory, hash, provider.localPeerId, provider.addresses[0] ?? ""];
  try {
    for (let kill = 0; kill <= killCount; kill += 1) {
      const receiver = spawn(process.execPath, [...process.execArgv, RECEIVER, ...parameters], {
        stdio: ["ignore", "pipe", "inherit"],
      });
      const closed = once(receiver, "close");
      const killAtBytes = killsAtBytes[kill] ?? Number.POSITIVE_INFINITY;
      for await (const line of createInterface({ input: receiver.stdout })) {
        if (Number(line) >= killAtBytes) receiver.kill("SIGKILL");
      }
      await closed;
    }
    const store = await openBlobStore({ directory });
    expect(Buffer.compare(await store.read(hash), content)).toBe(0);
    await store.close();
    // The heads of frames and the pairs take less than 2 %.
    expect(sentBytes).toBeLessThan(byteLength * 1.02 + killCount * MIB);
  } finally {
    await provider.stop();
    await rm(directory, { recursive: true });
  }
}
