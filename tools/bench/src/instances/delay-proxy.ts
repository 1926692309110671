/**
 * A TCP proxy on loopback that holds all data back for the milliseconds in its argument. Unlike `tc netem`, it needs
 * neither root nor a kernel module. Each order names a port, and is answered with a port that leads to it.
 */
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { answerOrders } from "../harness/child-program.ts";
import { HOST } from "../harness/servers.ts";

/** Timers are only exact to a millisecond, so the thread sleeps in steps of this length, and reads between them. */
const SLEEP_MS_MAX = 0.2;

const delayMs = Number(process.argv[2]);
const neverNotified = new Int32Array(new SharedArrayBuffer(4));
const waiting: { readonly dueMs: number; readonly deliver: () => void }[] = [];

answerOrders(async ({ port }: { port: number }) => {
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: HOST, port, noDelay: true });
    carry(near, far);
    carry(far, near);
  });
  await once(server.listen(0, HOST), "listening");
  return (server.address() as AddressInfo).port;
});

function carry(from: Socket, to: Socket): void {
  from.on("data", (bytes) => delay(() => to.write(bytes)));
  from.on("end", () => delay(() => to.end()));
  from.on("error", () => to.destroy());
}

function delay(deliver: () => void): void {
  if (waiting.push({ dueMs: performance.now() + delayMs, deliver }) === 1) setImmediate(deliverDue);
}

function deliverDue(): void {
  const leftMs = (): number => (waiting[0]?.dueMs ?? Infinity) - performance.now();
  Atomics.wait(neverNotified, 0, 0, Math.min(SLEEP_MS_MAX, leftMs()));
  while (leftMs() <= 0) waiting.shift()?.deliver();
  if (waiting.length > 0) setImmediate(deliverDue);
}
