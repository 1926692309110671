import { encodeRow } from "@aspenjs/codec";
import type { IncomingRequest, ProtocolHandlers } from "@aspenjs/ports";
import { encodeClientCall } from "@aspenjs/protocol";
import type { KeyScope } from "@aspenjs/protocol/internal";
import { expect, test } from "vitest";
import type { ClientAccess } from "../clients/client-access.ts";
import { serveRequests } from "../clients/client-service.ts";
import { assertInScope } from "../core/tickets/key-scope.ts";
import type { Handlers } from "./request-handlers.ts";

test("a request of an unknown kind, or without a handler, is rejected whatever the ticket", () => {
  let served: ProtocolHandlers | undefined;
  serveRequests({
    transport: { handle: (_protocol, handlers) => void (served = handlers) },
    access: { authorize: () => ({ keyPrefixes: [] }), assertReady: () => {} } as unknown as ClientAccess,
    handlers: {} as Handlers,
    activity: { noteResponse: () => {} },
    clock: { nowMs: () => 0 },
  });
  const send = (body: Uint8Array) => () => served?.onRequest?.({ peerId: "client", body } as IncomingRequest);
  expect(send(encodeRow([1, 200, 100]))).toThrow(expect.objectContaining({ code: "invalid_request" }));
  const known = encodeClientCall({ deadlineMs: 100, request: { kind: "activity" } });
  expect(send(known)).toThrow(expect.objectContaining({ code: "unsupported" }));
});

test.each([undefined, "", "someKeys"])("a ticket with prefixes does not reach the unknown scope %j", (scope) => {
  expect(() => assertInScope(["a/"], scope as KeyScope)).toThrow(expect.objectContaining({ code: "forbidden" }));
});
