import type { SystemCall } from "../strace-program.ts";

export const CALLS =
  "trace=openat,write,writev,pwrite64,pwritev,fdatasync,fsync,rename,renameat,renameat2,unlink,unlinkat";
/** The write of 12 bytes at offset 32, for which no commit waits. */
const DURABLE_END = /, 12, 32\b/;

/** For each acknowledgement, the calls on segments since the previous one. A write that syncs itself is `synced`. */
export function writesBeforeAcknowledgements(calls: readonly SystemCall[]): readonly string[] {
  const selfSyncing = new Set<number>();
  const found: string[] = [];
  let writes: string[] = [];
  for (const { name, text, result } of calls) {
    if (name === "openat" && text.includes(".segment")) {
      if (text.includes("O_DSYNC")) selfSyncing.add(result);
      else selfSyncing.delete(result);
    } else if (name.includes("write") && text.includes(".segment") && !DURABLE_END.test(text)) {
      const descriptor = Number(/^\w+\((\d+)</.exec(text)?.[1]);
      writes.push(selfSyncing.has(descriptor) ? "synced" : "write");
    } else if (/^write\(1<[^>]*>, "(done|opened)/.test(text)) {
      found.push(writes.join(" "));
      writes = [];
    }
  }
  return found.slice(1);
}
