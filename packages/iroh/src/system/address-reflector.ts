/**
 * To punch a hole through a NAT, an endpoint must know the public address of its UDP socket. An address reflector,
 * which runs next to the relay, tells each caller the address that its packets came from, as a STUN server does.
 */
import { isMainThread } from "node:worker_threads";
import { AspenError, type Logger } from "@aspenjs/runtime";
import type { Endpoint } from "@number0/iroh";
import { endpointBuilder, loadBinding, type Binding } from "./binding.ts";
import { acceptAll } from "./incoming.ts";
import type { CheckedRelay } from "./relay-check.ts";

const ADDRESS_BYTES_MAX = 64;

/**
 * The reflector's protocol name (ALPN) contains its key. The relay tells that key only to holders of its token, so
 * others cannot complete a handshake.
 */
const protocolOf = (key: string): number[] => [...Buffer.from(`aspen/mirror/1/${key}`)];

export async function startAddressReflector(
  address: string,
  logger: Logger,
): Promise<{ key: string; close(): Promise<void> }> {
  // The reflector runs only in the main thread, because the binding aborts the process when a thread ends during one of
  // its calls.
  if (!isMainThread) throw new AspenError("unsupported", "start the relay in the main thread, or without holePunching");
  const builder = endpointBuilder(await loadBinding());
  builder.bindAddr(address);
  const endpoint = await builder.bind();
  const key = Buffer.from(endpoint.id().toBytes()).toString("hex");
  endpoint.setAlpns([protocolOf(key)]);
  const close = acceptAll(endpoint, logger, async (connection, from) => {
    const stream = await connection.openUni();
    await stream.writeAll([...Buffer.from(from)]);
    await stream.finish();
    await connection.closed();
  });
  return { key, close };
}

/** Asks the address reflector for the public address of one endpoint, and tells iroh whenever that address changes. */
export class OutsideAddress {
  #known: string | undefined;
  #isAsking = false;

  async renew(iroh: Binding, endpoint: Endpoint, { reflector }: CheckedRelay): Promise<void> {
    if (reflector === undefined || this.#isAsking) return;
    this.#isAsking = true;
    try {
      const id = iroh.EndpointId.fromBytes([...Buffer.from(reflector.key, "hex")]);
      const connection = await endpoint.connect(
        new iroh.EndpointAddr(id, null, [reflector.address]),
        protocolOf(reflector.key),
      );
      const reading = connection.acceptUni().then((stream) => stream.readToEnd(ADDRESS_BYTES_MAX));
      const address = Buffer.from(await reading.finally(() => connection.close(0n, []))).toString();
      if (address === this.#known) return;
      await endpoint.addExternalAddr(address);
      if (this.#known !== undefined) await endpoint.removeExternalAddr(this.#known);
      this.#known = address;
    } finally {
      this.#isAsking = false;
    }
  }
}
