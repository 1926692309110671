/**
 * A transport endpoint that prints its addresses, one line for each change, and the peers that it reaches. Its argument
 * is JSON: options of the transport, and `dial`, an address. It stops when its standard input ends.
 */
import { createLibp2pTransport, type Libp2pTransportOptions } from "@aspenjs/transport/libp2p";

interface Orders extends Pick<Libp2pTransportOptions, "listen" | "isPortMapped"> {
  readonly dial?: string;
}

const POLL_MS = 100;
const { dial, ...options } = JSON.parse(process.argv[2] ?? "") as Orders;
const gate = { mayConnect: () => true, mayUse: () => true };
const transport = await createLibp2pTransport({ ...options, gate });
await transport.start();

let told = "";
const watch = setInterval(() => {
  const addresses = transport.addresses.join(" ");
  if (addresses !== told) console.log(`addresses ${addresses}`);
  told = addresses;
}, POLL_MS);
process.stdin.resume().on("end", () => {
  clearInterval(watch);
  void transport.stop();
});

if (dial !== undefined) console.log(`reached ${await transport.connect(dial, { deadlineMs: 10_000 })}`);
