/** Runs `transportCases` over iroh, here and in a worker, and prints each outcome. Start it in its own network namespace. */
import { once } from "node:events";
import { isMainThread, Worker } from "node:worker_threads";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { Endpoint } from "@aspenjs/transport";
import { generateIdentity, type Identity } from "@aspenjs/transport/libp2p";
import { transportCases, type TransportHarness } from "@aspenjs/transport/testing";
import { createIrohBackend, startRelay } from "../../src/index.ts";

const token = "0123456789abcdef";
const relay = isMainThread ? await startRelay({ port: 7700, token }) : undefined;
const listen = [`/ip4/127.0.0.1/tcp/7700/iroh/token/${token}`];
const ports = { clock: createSystemClock(), random: createSystemRandom(), logger: SILENT_LOGGER };

function createHarness(): TransportHarness {
  const identities = new Map<string, Identity>();
  return {
    clock: ports.clock,
    async create(name, { gate = { mayConnect: () => true, mayUse: () => true }, ...options } = {}) {
      const identity = identities.get(name) ?? (await generateIdentity());
      identities.set(name, identity);
      const backend = await createIrohBackend({
        ...ports,
        ...identity,
        listen,
        isRefused: (id) => !gate.mayConnect(id),
      });
      return new Endpoint(backend, { ...ports, ...options, gate });
    },
    crash: (endpoint) => endpoint.stop(),
  };
}

for (const each of transportCases) {
  // The first failure ends the program, because a failed case may leave endpoints that keep it alive.
  await each.run(createHarness()).catch((cause: unknown) => {
    throw new Error(`this case has failed: ${each.name}`, { cause });
  });
  console.log(JSON.stringify([each.name, "passed"]));
}
if (relay !== undefined) {
  await once(new Worker(import.meta.filename), "exit");
  await relay.close();
}
