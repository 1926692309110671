/** The option `backends` in the node's thread, which alone loads the module, and so knows which parts it replaces. */
import { loadBackends, type OwnBackends } from "@aspenjs/cluster/internal/default";
import { checkOptions, wrongOpenCall } from "../open-options.ts";
import type { ThreadStart } from "./thread-messages.ts";

/** What a node starts with, after its module of backends is loaded. */
export interface NodeStart extends ThreadStart {
  readonly own: OwnBackends;
  /** Whether other nodes can reach this one. A transport of the user may listen without the option `listen`. */
  readonly isListening: boolean;
}

/** Loads the module, and makes the checks of the options that depend on its exports. @throws AspenError */
export async function withOwnBackends(start: ThreadStart): Promise<NodeStart> {
  const { directory, settings } = start;
  const own = settings.backends === undefined ? {} : await loadBackends(settings.backends);
  if (own.logStore !== undefined && settings.logStore !== undefined) {
    throw wrongOpenCall(`options.logStore and the logStore of ${settings.backends} both choose the log; give only one`);
  }
  if (settings.backends !== undefined && own.transport === undefined) {
    const { listen, peers, announce, secret, dnsNames, dnsServices } = settings;
    checkOptions({ directory, listen, peers, announce, secret, dnsNames, dnsServices });
  }
  return { ...start, own, isListening: settings.listen.length > 0 || own.transport !== undefined };
}
