import { protocolLimits } from "@aspenjs/protocol";
import { decodeDocumentIssuers, documentIssuersKey } from "@aspenjs/protocol/internal";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { LoneConsensus } from "../../../../test/lone-consensus.ts";
import { systemEntries } from "../../../core/replication/system-entries.ts";
import type { RevokedTickets } from "../../../core/tickets/revoked-tickets.ts";
import { DocumentTickets } from "./document-tickets.ts";

test("a joined document keeps the records of its new ticket and of the one that is still in use", async () => {
  const clock = createVirtualClock();
  const { state } = new LoneConsensus(clock);
  const revoked = { refresh: () => {}, covers: () => false } as unknown as RevokedTickets;
  const tickets = new DocumentTickets({ state, revoked, clock });
  const issuerId = "00".repeat(protocolLimits.ticketIdBytes);
  const [first = "", second = "", third = ""] = ["1", "2", "3"].map((digit) => digit.repeat(64));
  const join = async (author: string, keptAuthor?: string) => {
    await tickets.recordJoined("notes", { author, issuerId, expiresAtMs: undefined }, keptAuthor);
    const stored = state.machine.get(documentIssuersKey("notes"))?.value ?? Uint8Array.of();
    return decodeDocumentIssuers(stored).map((each) => each.author);
  };
  expect(await join(first)).toEqual([first]);
  expect(await join(second, first)).toEqual([first, second]);
  expect(await join(third, second)).toEqual([second, third]);
  expect(await join(third, third)).toEqual([third]);
});

test("a ticket writes a row of its own, and removes expired ones", async () => {
  const clock = createVirtualClock();
  const { state } = new LoneConsensus(clock);
  const revoked = { refresh: () => {}, covers: () => false } as unknown as RevokedTickets;
  const issuerId = "00".repeat(protocolLimits.ticketIdBytes);
  const tickets = new DocumentTickets({ state, revoked, clock });
  const record = (digit: string, expiresAtMs?: number) =>
    tickets.recordIssued("notes", { author: digit.repeat(64), issuerId, expiresAtMs });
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
