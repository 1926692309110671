/**
 * Browser stubs of the functions that start a node. They exist so that code that is shared with a server can still be
 * bundled.
 */
import { connectLazily, type LazyClient } from "@aspenjs/client/libp2p";
import { AspenError } from "@aspenjs/runtime";

/** Always rejects with `unsupported`: a node needs Node.js. */
export function open(_options?: unknown): Promise<never> {
  return refuse("open");
}

/** Each call of this client rejects with `unsupported`: a node needs Node.js. */
export function openLazily(_options?: unknown): LazyClient {
  return connectLazily(() => refuse("openLazily"));
}

/** Always rejects with `unsupported`: a node needs Node.js. */
export function openMemory(_options?: unknown): Promise<never> {
  return refuse("openMemory");
}

/** Always rejects with `unsupported`: a node needs Node.js. */
export function replicate(_machine?: unknown, _options?: unknown): Promise<never> {
  return refuse("replicate");
}

function refuse(name: string): Promise<never> {
  const remedy =
    'In a page, call connect(ticket), or openDocument of "aspen/docs-crdt/indexeddb" for local data. ' +
    'On a server or in a test, do not select the export condition "browser"';
  const message = `${name}() starts a node, which needs Node.js, but this is the build of Aspen for browsers. ${remedy}`;
  return Promise.reject(new AspenError("unsupported", message));
}
