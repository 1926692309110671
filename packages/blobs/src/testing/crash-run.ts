/**
 * Kills a writer process again and again at random instants. The next writer compares what it finds, and reports it.
 *
 * WK1  A blob that was added, and acknowledged, is there with its tag, and its content is whole (WS1 of SPEC.md).
 * WK2  A tag whose deletion was acknowledged is gone.
 */
import { assert, type NodeInstance } from "@aspenjs/runtime/internal";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { BlobWriterMessage } from "./crash-writer.ts";

type ChildProcess = NodeInstance<"ChildProcess", never>;

const MESSAGES_MAX = 14;
const DELAY_MS_MAX = 30;

/** How the crash suite starts a writer, and how often it kills one. */
export interface BlobCrashRunOptions {
  readonly seed: number;
  readonly killCount: number;
  /** Starts a process whose standard output carries the messages of `runBlobCrashWriter`, one line of JSON each. */
  startWriter(seed: number): ChildProcess;
}

/**
 * Kills a writing process again and again, and checks that the store keeps what it has acknowledged.
 * @returns how many additions were acknowledged
 * @throws AssertionFailure which names the seed
 */
export async function runBlobStoreCrashes(options: BlobCrashRunOptions): Promise<number> {
  const random = new SeededRandom(options.seed);
  const expected = new Set<string>();
  /** The tags whose addition or deletion a killed writer had begun, so that either outcome is correct. */
  const uncertain = new Set<string>();
  let addedCount = 0;
  for (let number = 1; number <= options.killCount + 1; number += 1) {
    const where = `seed ${options.seed}, writer ${number}`;
    const writer = options.startWriter(options.seed * 1_000 + number);
    const isLast = number > options.killCount;
    const messages = await messagesUntilKilled(
      writer,
      isLast ? 1 : 1 + random.below(MESSAGES_MAX),
      random.below(DELAY_MS_MAX),
    );
    assert(messages[0]?.kind === "opened", `${where} ended before it had opened its store`);
    for (const message of messages) {
      if (message.kind === "opened") {
        const found = new Set(message.tags);
        for (const tag of expected) assert(found.has(tag) || uncertain.has(tag), `${where}: ${tag} is lost (WK1)`);
        for (const tag of found) assert(expected.has(tag) || uncertain.has(tag), `${where}: ${tag} is back (WK2)`);
        expected.clear();
        uncertain.clear();
        for (const tag of found) expected.add(tag);
        continue;
      }
      if (message.kind === "begun") {
        uncertain.add(message.tag);
        continue;
      }
      uncertain.delete(message.tag);
      if (message.kind === "deleted") expected.delete(message.tag);
      else expected.add(message.tag);
      if (message.kind === "added") addedCount += 1;
    }
  }
  return addedCount;
}

/** Kills the writer some time after it has sent `count` messages, and returns all that it has sent. */
async function messagesUntilKilled(
  writer: ChildProcess,
  count: number,
  delayMs: number,
): Promise<readonly BlobWriterMessage[]> {
  assert(writer.stdout !== null, "the messages come on standard output");
  const messages: BlobWriterMessage[] = [];
  // Lines are split by hand, without `node:readline` and `node:events`, so that a browser can load this module.
  const read = async (output: AsyncIterable<string>): Promise<void> => {
    let rest = "";
    for await (const text of output) {
      const lines = (rest + text).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) {
        messages.push(JSON.parse(line) as BlobWriterMessage);
        if (messages.length === count) setTimeout(() => writer.kill("SIGKILL"), delayMs);
      }
    }
  };
  const closed = new Promise((resolve, reject) => writer.once("close", resolve).once("error", reject));
  await Promise.all([read(writer.stdout.setEncoding("utf8")), closed]);
  return messages;
}
