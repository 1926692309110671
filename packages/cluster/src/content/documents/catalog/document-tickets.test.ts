import { protocolLimits } from "@aspenjs/protocol";
import { decodeDocumentIssuers, documentIssuersKey } from "@aspenjs/protocol/internal";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { LoneConsensus } from "../../../../test/lone-consensus.ts";
import { systemEntries } from "../../../core/replication/system-entries.ts";
import type { RevokedTickets } from "../../../core/tickets/revoked-tickets.ts";
import { DocumentTickets } from "./document-tickets.ts";

test("all tickets that a document may have are recorded at once, and forgotten when they have expired", async () => {
  const clock = createVirtualClock();
  const { state } = new LoneConsensus(clock);
  const revoked = { refresh: () => {}, covers: () => false } as unknown as RevokedTickets;
  const tickets = new DocumentTickets({ state, revoked, clock });
  const issuerId = "00".repeat(protocolLimits.ticketIdBytes);
  const record = (number: number) => {
    const author = number.toString(16).padStart(64, "0");
    return tickets.record("notes", { author, issuerId, expiresAtMs: clock.wallMs() + 60_000 }, () => false);
  };
  const rowCount = () =>
    decodeDocumentIssuers(state.machine.get(documentIssuersKey("notes"))?.value ?? Uint8Array.of()).length;
  const max = protocolLimits.documentTicketsMax;
  const outcomes = await Promise.allSettled(Array.from({ length: max + 1 }, (_, number) => record(number)));
  expect(outcomes.filter(({ status }) => status === "rejected").slice(0, 2)).toMatchObject([
    { reason: { code: "resource_exhausted" } },
  ]);
  expect(rowCount()).toBe(max);
  await clock.advance(61_000);
  await record(max);
  expect(rowCount()).toBe(1);
});

test("a ticket writes a row of its own, and removes expired ones", async () => {
  const clock = createVirtualClock();
  const { state } = new LoneConsensus(clock);
  const revoked = { refresh: () => {}, covers: () => false } as unknown as RevokedTickets;
  const issuerId = "00".repeat(protocolLimits.ticketIdBytes);
  const tickets = new DocumentTickets({ state, revoked, clock });
  const record = (digit: string, expiresAtMs?: number) =>
    tickets.recordInRow("notes", { author: digit.repeat(64), issuerId, expiresAtMs });
  await Promise.all([record("1"), record("2", clock.wallMs() + 10), record("3", clock.wallMs() + 9_000)]);
  await clock.advance(1_000);
  await record("4");
  const rows = () =>
    Array.from(systemEntries(state.machine, documentIssuersKey("notes")), ({ key, version }) => [key.at(-1), version]);
  expect(rows()).toEqual([
    ["3", 1],
    ["1", 1],
    ["4", 1],
  ]);
  await tickets.forget("notes");
  expect(rows()).toEqual([]);
});
