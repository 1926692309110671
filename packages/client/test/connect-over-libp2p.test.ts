import { AspenError } from "@aspenjs/api";
import { ClusterSecret, encodeClientTicket } from "@aspenjs/protocol";
import { expect, test } from "vitest";
import { connect } from "../src/libp2p/index.ts";

const ticket = encodeClientTicket(
  {
    id: "00".repeat(16),
    clusterId: "demo",
    addresses: ["/ip4/127.0.0.1/tcp/1"],
    access: "read",
    keyPrefixes: [],
    expiresAtMs: undefined,
  },
  ClusterSecret.fromBytes(new Uint8Array(32)).ticketKey(),
);

test("refuses what is not a client ticket, and a variable that is not set", async () => {
  await expect(connect("no ticket")).rejects.toMatchObject({ code: "invalid_request" });
  const message = expect.stringContaining("there is no ticket") as string;
  for (const text of [undefined, "\n"]) {
    await expect(connect(text)).rejects.toMatchObject({ code: "invalid_request", message });
  }
});

test("ends at the deadline when no node answers, and says why", async () => {
  await expect(connect(ticket, { deadlineMs: 200 })).rejects.toMatchObject({
    code: "unavailable",
    message: expect.stringContaining("the last attempt ended with unavailable: ") as string,
  });
});

test("ends when the caller aborts", async () => {
  const reason = new AspenError("shutting_down", "the program ends");
  await expect(connect(ticket, { signal: AbortSignal.abort(reason) })).rejects.toBe(reason);
});
