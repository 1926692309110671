import { connectClient } from "@aspenjs/client";
import { decodeClientCall } from "@aspenjs/protocol";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { createMemoryNode, createStateMachine } from "../src/memory/memory-node.ts";

export const ROUND_TRIP_MS = 10;

/** A client and a whole node on virtual time. `scene.hold` may return a promise that keeps a request from being sent. */
export async function startVirtualClient(seed = 1) {
  const [clock, random] = [createVirtualClock(), new SeededRandom(seed)];
  const network = createMemoryNetwork({ clock, random });
  network.setDelay({ kind: "fixed", ms: ROUND_TRIP_MS / 2 });
  const node = await createMemoryNode({ network, clock, testClock: clock, stateMachine: createStateMachine(), random });
  await clock.settle(node.start());
  await clock.settle(node.controller.init([node.record]));
  const transport = network.createTransport("client", { gate: { mayConnect: () => true, mayUse: () => true } });
  await transport.start();
  const request = transport.request.bind(transport);
  const scene = {
    clock,
    random,
    hold: () => undefined,
    client: await clock.settle(
      connectClient({ ticket: node.issueTicket({ access: "admin" }), transport, clock, random }),
    ),
    /** Resolves with the result of the call and the number of round trips that it has taken. */
    async timed(call) {
      const startMs = clock.nowMs();
      const note = (result) => ({ result, roundTrips: (clock.nowMs() - startMs) / ROUND_TRIP_MS });
      return clock.settle(call().then(note));
    },
    /** Begins an upload that lasts until the returned function is called. */
    upload(key) {
      const rest = Promise.withResolvers();
      const source = (async function* () {
        yield await rest.promise;
      })();
      const done = scene.client.store.putStream({ key, source }, { deadlineMs: 3_600_000 });
      return Object.assign(() => (rest.resolve(Uint8Array.of(49)), done), { done });
    },
    async [Symbol.asyncDispose]() {
      await clock.settle(scene.client.close());
      await clock.settle(node.stop());
    },
  };
  transport.request = (...given) =>
    scene.hold(decodeClientCall(given[2]).request)?.then(() => request(...given)) ?? request(...given);
  await clock.settle(scene.client.withLock("opens the session and the lease", () => {}));
  await clock.advance(2_000);
  return scene;
}
