/** Usage: guarded-writer TICKET. Takes a lock, and for each line of its input tries a write with the lock's guard. */
import { createInterface } from "node:readline";
import { connect, coordinate, text } from "@aspenjs/client/libp2p";

const aspen = await connect({ ticket: process.argv[2] ?? "", deadlineMs: 60_000 });
const hold = await coordinate(aspen.store, { ttlMs: 5_000 }).lock("ledger");
console.log(JSON.stringify({ token: hold.token }));
for await (const line of createInterface({ input: process.stdin })) {
  const { isHeld } = hold;
  const success = [{ kind: "set", key: "ledger", value: text().encode(line) }] as const;
  const { succeeded } = await aspen.store.write({ kind: "transaction", compares: [hold.guard], success, failure: [] });
  console.log(JSON.stringify({ isHeld, succeeded }));
}
await hold.release();
await aspen.close();
