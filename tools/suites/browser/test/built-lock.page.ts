import { connect, type CoreClient } from "@aspenjs/client/core";

let aspen: CoreClient;

/** Connects, and returns the paths of the files that the page has loaded so far. */
export async function start(ticket: string): Promise<string[]> {
  aspen = await connect(ticket, { deadlineMs: 60_000 });
  return performance.getEntriesByType("resource").map(({ name }) => new URL(name).pathname);
}

export async function takeLock(name: string): Promise<void> {
  const { coordinate } = await import("@aspenjs/coordination");
  await coordinate(aspen.store, { ttlMs: 600_000 }).lock(name);
}
