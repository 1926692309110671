import { connect } from "@aspenjs/client/core";

export async function takeLock(ticket: string, name: string): Promise<void> {
  const aspen = await connect(ticket, { deadlineMs: 60_000 });
  const { coordinate } = await import("@aspenjs/client/libp2p");
  await coordinate(aspen.store, { ttlMs: 600_000 }).lock(name);
}
