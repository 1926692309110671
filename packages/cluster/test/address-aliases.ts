import type { PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { MemoryNetwork } from "@aspenjs/transport/memory";

/** The peer that each name leads to at the moment. */
export type Aliases = Map<string, PeerId>;

/** Lets the transports that the network creates from now on dial names, as host names are dialled. */
export function createAliases(network: MemoryNetwork): Aliases {
  const aliases: Aliases = new Map();
  const resolve = (address: string): string => {
    if (address.startsWith("/")) return address;
    const [name = "", peerId = aliases.get(name)] = address.split("/p2p/");
    if (peerId === undefined || peerId !== aliases.get(name)) throw new AspenError("unavailable", "no such name");
    return network.addressOf(peerId);
  };
  const createTransport = network.createTransport.bind(network);
  network.createTransport = (peerId, options) => {
    const transport = createTransport(peerId, options);
    const [connect, probe] = [transport.connect.bind(transport), transport.probe.bind(transport)];
    transport.connect = async (address, request) => connect(resolve(address), request);
    transport.probe = async (address, request) =>
      aliases.get(address) === peerId ? peerId : probe(resolve(address), request);
    return transport;
  };
  return aliases;
}
