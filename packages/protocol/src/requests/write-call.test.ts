import { isWrite } from "@aspenjs/kv/internal";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { logCommand } from "../../test/values/command-values.ts";
import { decodeBatchItems } from "../log-commands/log-batch.ts";
import { decodeClientCall, encodeClientCall, encodeWriteCall, writeCells } from "./client-request.ts";

const request = logCommand
  .filter(({ action }) => isWrite(action))
  .map(({ session, action }) => ({ kind: "write", session, command: action }));

test("a write that was encoded in advance has the bytes of any other request", async () => {
  await fc.assert(
    fc.property(request, fc.integer({ min: 1, max: 3_600_000 }), (given, deadlineMs) => {
      expect(encodeWriteCall(deadlineMs, [writeCells(given)])).toEqual(
        encodeClientCall({ deadlineMs, request: given }),
      );
    }),
  );
});

test("several writes become a batch with each of them", async () => {
  await fc.assert(
    fc.property(fc.array(request, { minLength: 2, maxLength: 5 }), (given) => {
      const { items } = decodeClientCall(encodeWriteCall(100, given.map(writeCells))).request;
      const writes = decodeBatchItems(items).map(({ session, command }) => ({ kind: "write", session, command }));
      expect(writes).toEqual(given);
    }),
  );
});
