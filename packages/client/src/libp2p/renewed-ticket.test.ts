import { ClusterSecret, encodeClientTicket } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import type { ClientTransport } from "../connections/client-transport.ts";
import { limits } from "../limits.ts";
import { RenewedTicket, type TicketSource } from "./renewed-ticket.ts";

const TTL_MS = 60_000;
const KEY = ClusterSecret.fromBytes(new Uint8Array(32)).ticketKey();
const NEVER: TicketSource = () => new Promise(() => {});

async function createRenewal() {
  const clock = createVirtualClock();
  const issue = (): string => {
    const scope = { clusterId: "demo", addresses: ["/n1"], access: "read", keyPrefixes: [] } as const;
    return encodeClientTicket({ ...scope, id: "00".repeat(16), expiresAtMs: clock.wallMs() + TTL_MS }, KEY);
  };
  const server = { calls: 0, answer: issue as TicketSource, isNodeUp: true };
  const source: TicketSource = () => {
    server.calls += 1;
    return server.answer();
  };
  const ticket = await RenewedTicket.fetch(source, clock, {});
  const dial = () =>
    server.isNodeUp ? Promise.resolve("peer") : Promise.reject(new AspenError("unavailable", "down"));
  const transport = ticket.renewingOn({ connect: dial } as unknown as ClientTransport);
  const connect = () => transport.connect("/n1", { deadlineMs: 1 });
  return { clock, issue, server, ticket, connect };
}

test("hellos wait for one new ticket, however long ago the old one expired, and none is fetched without a node", async () => {
  const { clock, issue, server, ticket, connect } = await createRenewal();
  await connect();
  await clock.advance(10 * TTL_MS);
  server.isNodeUp = false;
  await expect(connect()).rejects.toThrow("down");
  expect(server.calls).toBe(1);
  server.isNodeUp = true;
  const fresh = issue();
  server.answer = () => new Promise((resolve) => clock.setTimer(2 * limits.ticketPatienceMs, () => resolve(fresh)));
  await clock.settle(Promise.all([connect(), connect()]));
  expect([ticket.text, server.calls]).toEqual([fresh, 2]);
});

test.each<[string, TicketSource]>([
  ["fails", () => Promise.reject(new Error("HTTP 502"))],
  ["hangs", NEVER],
  ["returns something else", () => "Unauthorized"],
])("while the source %s, the old ticket serves until it expires, and then dials can be retried", async (_, answer) => {
  const { clock, issue, server, ticket, connect } = await createRenewal();
  const old = ticket.text;
  server.answer = answer;
  await clock.advance(TTL_MS / 2);
  await clock.settle(connect(), limits.ticketPatienceMs);
  expect(ticket.text).toBe(old);
  await clock.advance(TTL_MS);
  const message = expect.stringContaining("renewing it failed") as string;
  await expect(clock.settle(connect())).rejects.toMatchObject({ code: "unavailable", retryable: true, message });
  server.answer = issue;
  await clock.advance(limits.ticketReuseMs);
  await connect();
  expect([ticket.text, clock.pendingTimers]).toEqual([issue(), 0]);
});

test("a device whose clock is a little behind does not present a ticket that has expired for the nodes", async () => {
  const { clock, issue, server, ticket, connect } = await createRenewal();
  await clock.advance(TTL_MS - 10_000);
  server.answer = () => Promise.reject(new Error("HTTP 502"));
  await expect(clock.settle(connect())).rejects.toMatchObject({ code: "unavailable", retryable: true });
  await clock.advance(limits.ticketReuseMs);
  const fresh = issue();
  server.answer = () => new Promise((resolve) => clock.setTimer(2 * limits.ticketPatienceMs, () => resolve(fresh)));
  await clock.settle(connect());
  expect(ticket.text).toBe(fresh);
});

test("the first ticket is awaited until the deadline or the caller's signal", async () => {
  const clock = createVirtualClock();
  const late = RenewedTicket.fetch(NEVER, clock, { deadlineMs: 100 });
  await expect(clock.settle(late, 100)).rejects.toMatchObject({ code: "timeout" });
  const reason = new AspenError("shutting_down", "the program ends");
  await expect(RenewedTicket.fetch(NEVER, clock, { signal: AbortSignal.abort(reason) })).rejects.toBe(reason);
});
