import type { KeyValueEntry } from "@aspenjs/kv";
import { describe, expect, test } from "vitest";
import { fromHex, toHex } from "../../test/values/bytes.ts";
import { protocolLimits } from "../limits.ts";
import {
  decodeLogStreamEvent,
  decodeLogStreamRequest,
  encodeLogStreamEvent,
  encodeLogStreamRequest,
  type LogStreamEvent,
} from "./log-stream.ts";
import {
  decodeWatchStreamEvent,
  decodeWatchStreamRequest,
  encodeWatchStreamEvent,
  encodeWatchStreamRequest,
  type WatchStreamEvent,
  type WatchStreamRequest,
} from "./watch-stream.ts";

const entry: KeyValueEntry = { key: "k", value: new Uint8Array([5]), createRevision: 3, modRevision: 9, version: 2 };

/** Releases exchange these bytes: changing them needs a new protocol version. */
const WATCH_REQUESTS: readonly (readonly [string, WatchStreamRequest, string])[] = [
  [
    "open",
    { kind: "open", watchId: 1, filter: { kind: "key", key: "k" }, fromRevision: undefined, withPrevious: false },
    "8500018202616bf6f4",
  ],
  ["close", { kind: "close", watchId: 7 }, "820107"],
];
const WATCH_EVENTS: readonly (readonly [string, WatchStreamEvent, string])[] = [
  ["opened", { kind: "opened", watchId: 1, fromRevision: 7 }, "83000107"],
  [
    "changes",
    { kind: "changes", watchId: 1, revision: 7, isLastPart: true, changes: [{ kind: "put", entry }] },
    "85010107f5818300" + "86616b4105030902f6" + "f6",
  ],
  [
    "ended",
    { kind: "ended", watchId: 1, code: "compacted", message: "x", firstRevision: 9 },
    "850201" + "69" + "636f6d706163746564" + "617809",
  ],
  ["progress", { kind: "progress", revision: 0 }, "820300"],
];
const LOG_EVENTS: readonly (readonly [string, LogStreamEvent, string])[] = [
  ["opened", { kind: "opened", fromIndex: 7 }, "820007"],
  ["a blank record", { kind: "record", record: { kind: "blank", index: 7, term: 3 } }, "840107038100"],
  [
    "a command",
    {
      kind: "record",
      record: {
        kind: "command",
        index: 7,
        term: 3,
        logTimeMs: 7,
        write: { sessionId: 1, sequence: 2 },
        isPartial: true,
        action: { kind: "deleteRange", range: { kind: "prefix", prefix: "b/" } },
      },
    },
    "84010703" + "8502" + "07820102f5" + "83088200" + "62622f" + "f4",
  ],
  ["progress", { kind: "progress", throughIndex: 7, committedIndex: 9 }, "83020709"],
  [
    "ended",
    { kind: "ended", code: "compacted", message: "x", firstIndex: 9 },
    "8403" + "69" + "636f6d706163746564" + "617809",
  ],
];

describe("streams", () => {
  test.each(WATCH_REQUESTS)("PE3: the watch request %s has its golden bytes", (_name, request, bytes) => {
    expect(toHex(encodeWatchStreamRequest(request))).toBe(bytes);
    expect(decodeWatchStreamRequest(fromHex(bytes))).toStrictEqual(request);
  });

  test.each(WATCH_EVENTS)("PE3: the watch event %s has its golden bytes", (_name, event, bytes) => {
    expect(toHex(encodeWatchStreamEvent(event))).toBe(bytes);
    expect(decodeWatchStreamEvent(fromHex(bytes))).toStrictEqual(event);
  });

  test("PE3: the log request has its golden bytes", () => {
    const request = { fromIndex: 300, keyPrefixes: ["b/"] };
    expect(toHex(encodeLogStreamRequest(request))).toBe("8219012c8162622f");
    expect(decodeLogStreamRequest(fromHex("8219012c8162622f"))).toStrictEqual(request);
  });

  test.each(LOG_EVENTS)("PE3: the log event %s has its golden bytes", (_name, event, bytes) => {
    expect(toHex(encodeLogStreamEvent(event))).toBe(bytes);
    expect(decodeLogStreamEvent(fromHex(bytes))).toStrictEqual(event);
  });

  test("the message of an error is shortened to its bound", () => {
    const message = "é".repeat(protocolLimits.errorMessageBytesMax);
    const ended = decodeLogStreamEvent(
      encodeLogStreamEvent({ kind: "ended", code: "internal", message, firstIndex: undefined }),
    );
    expect(ended).toMatchObject({ kind: "ended", message: expect.stringMatching(/^é+$/) });
  });
});
