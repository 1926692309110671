import type { BackupDestination } from "@aspenjs/ports";
import { assertDestinationName, chunksUntilAborted } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";

/**
 * Creates a backup destination in memory, for tests and simulations. Several nodes can share it, because it keeps
 * working after `close`.
 */
export function createMemoryDestination(): BackupDestination {
  const files = new Map<string, readonly Uint8Array[]>();
  return {
    location: "memory",
    async list(prefix, signal) {
      signal.throwIfAborted();
      return [...files]
        .filter(([name]) => name.startsWith(prefix))
        .map(([name, chunks]) => ({ name, byteLength: chunks.reduce((sum, chunk) => sum + chunk.byteLength, 0) }));
    },
    async *read(name, signal) {
      assertDestinationName(name);
      signal.throwIfAborted();
      const chunks = files.get(name);
      if (chunks === undefined) throw new AspenError("not_found", `the destination in memory has no file ${name}`);
      for (const chunk of chunks) {
        yield chunk.slice();
        signal.throwIfAborted();
      }
    },
    async write(name, content, signal) {
      assertDestinationName(name);
      const chunks: Uint8Array[] = [];
      for await (const chunk of chunksUntilAborted(content, signal)) chunks.push(new Uint8Array(chunk));
      files.set(name, chunks);
    },
    async remove(name, signal) {
      assertDestinationName(name);
      signal.throwIfAborted();
      files.delete(name);
    },
    async removeUnfinished(_prefix, signal) {
      signal.throwIfAborted();
    },
    async close() {},
  };
}
