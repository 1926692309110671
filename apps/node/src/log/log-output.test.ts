import { expect, test, vi } from "vitest";
import { limits } from "../limits.ts";
import { LogOutput } from "./log-output.ts";

/** Takes bytes while it has room, and fails with the error when it has none. */
class Reader {
  text = "";
  room = Number.POSITIVE_INFINITY;
  error = "EAGAIN";
  readonly output = new LogOutput({
    writeBytes: (bytes) => this.#take(bytes),
    lostLinesText: (lostLines, reason) => `${lostLines} lost: ${reason}\n`,
  });

  #take(bytes: Uint8Array): number {
    const taken = Math.min(this.room, bytes.byteLength);
    if (taken === 0) throw Object.assign(new Error(this.error), { code: this.error, syscall: "write" });
    this.room -= taken;
    this.text += Buffer.from(bytes.subarray(0, taken)).toString();
    return taken;
  }
}

test("NL2: lines for a slow reader are kept, and written when it reads again", () => {
  vi.useFakeTimers();
  const reader = new Reader();
  reader.room = 5;
  for (const line of ["first\n", "second\n"]) reader.output.write(line);
  expect(reader.text).toBe("first");
  reader.room = Number.POSITIVE_INFINITY;
  vi.advanceTimersByTime(limits.logRetryMs);
  expect(reader.text).toBe("first\nsecond\n");
  vi.useRealTimers();
});

test("NL2: beyond the limit, the oldest lines are counted, and the count is written in their place", () => {
  const reader = new Reader();
  reader.room = 0;
  const line = `${"x".repeat(1_023)}\n`;
  const kept = limits.logWaitingBytesMax / line.length;
  for (let count = 0; count < kept + 3; count += 1) reader.output.write(line);
  reader.output.write("last\n");
  reader.room = Number.POSITIVE_INFINITY;
  expect(reader.output.flush()).toBe(true);
  expect(reader.text).toBe(`4 lost: the reader is too slow\n${line.repeat(kept - 1)}last\n`);
});

test("NL4: what could command a terminal is escaped, in JSON too", () => {
  const reader = new Reader();
  const reason = "\u009b2J\u202e";
  reader.output.write(`${JSON.stringify({ reason })}\naspen-node: \u001b]0;title\u0007\n`);
  const [line = "", text] = reader.text.split("\n");
  expect(line).toBe('{"reason":"\\u009b2J\\u202e"}');
  expect(JSON.parse(line)).toEqual({ reason });
  expect(text).toBe("aspen-node: \\u001b]0;title\\u0007");
});

test.each(["ENOSPC", "EPIPE", "EIO"])("NL1, NL3: after %s, lines are counted until writing works again", (error) => {
  const reader = new Reader();
  reader.error = error;
  reader.room = 8;
  const long = `${"x".repeat(limits.logWaitingBytesMax - 1)}\n`;
  for (const line of ["first\n", "second\n", "third\n", long, "fourth\n"]) reader.output.write(line);
  expect(reader.output.flush()).toBe(false);
  reader.room = Number.POSITIVE_INFINITY;
  expect(reader.output.flush()).toBe(true);
  reader.output.write("fifth\n");
  expect(reader.text).toBe(`first\nsecond\n2 lost: ${error}\nfourth\nfifth\n`);
});
