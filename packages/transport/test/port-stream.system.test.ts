import { once } from "node:events";
import { MessageChannel } from "node:worker_threads";
import { expect, test } from "vitest";
import { portStream } from "../src/system/local-streams.ts";

test("a port that always has another message leaves turns to the program, and keeps the order", async () => {
  const { port1, port2 } = new MessageChannel();
  const [reader, writer] = [portStream(port1), portStream(port2)];
  const seen: number[] = [];
  let firstTurnCount = Infinity;
  reader.once("data", () => setImmediate(() => (firstTurnCount = seen.length)));
  reader.on("data", (bytes: Uint8Array) => {
    if (seen.push(...bytes) < 200) writer.write(Uint8Array.of(seen.length));
    else writer.end();
  });
  writer.write(Uint8Array.of(0));
  await once(reader, "close");
  expect(seen).toEqual(Array.from({ length: 200 }, (_, index) => index));
  expect(firstTurnCount).toBeLessThanOrEqual(32);
});
