import { protocolLimits } from "@aspenjs/protocol";
import { decodeDocumentIssuers, documentIssuersKey } from "@aspenjs/protocol/internal";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { LoneConsensus } from "../../test/lone-consensus.ts";
import type { RevokedTickets } from "../tickets/revoked-tickets.ts";
import { DocumentTickets } from "./document-tickets.ts";

test("all tickets that a document may have are recorded at once, and forgotten when they have expired", async () => {
  const clock = createVirtualClock();
  const { state } = new LoneConsensus(clock);
  const revoked = { refresh: () => {}, covers: () => false } as unknown as RevokedTickets;
  const tickets = new DocumentTickets({ state, revoked, clock, isLeading: () => true });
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
