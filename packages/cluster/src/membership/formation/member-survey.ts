import { setMaxListeners } from "node:events";
import type { PeerAddress, PeerId, Transport } from "@aspenjs/ports";
import { selectAddresses } from "@aspenjs/ports/internal";
import type { NodeDescription } from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { isError, sleep, waitAtMost } from "@aspenjs/runtime/internal";
import type { PeerClient } from "../../core/network/peer-client.ts";
import type { NodeDiscovery } from "../../foundation/node-discovery.ts";
import { limits } from "../../limits.ts";
import { asAspenError } from "../../tasks/background-faults.ts";
import { timing } from "./timing.ts";

/**
 * What this node has last found at one address. `name` is the entry in its list of members that resolved to this
 * address.
 */
export type AddressReport = { readonly address: string; readonly name?: string } & (
  | { readonly kind: "unasked" | "self" | "otherSecret" | "clone" }
  /** `refusing` means that the node at this address has the secret, but does not admit this node. */
  | { readonly kind: "unreachable" | "refusing"; readonly reason: string }
  /**
   * A node has responded. `hasSameName` means that the lists of both nodes consist of the same single name, which
   * therefore stands for several nodes.
   */
  | { readonly kind: "node"; readonly node: NodeDescription; readonly hasSameName?: boolean }
);

const HAD_OTHER_SECRET = "; it had another secret when it last answered";

export interface MemberSurveyDeps {
  /** The list of members, as multiaddrs with or without peer ids. */
  readonly addresses: readonly string[];
  readonly resolve?: NodeDiscovery["resolve"];
  readonly transport: Pick<Transport, "addresses" | "connectedPeers" | "localPeerId" | "probe" | "onPeerEvent">;
  readonly peers: Pick<PeerClient, "describe" | "request">;
  readonly clock: Clock;
  readonly onFound: (peer: PeerAddress, node: NodeDescription) => void;
  /**
   * Whether this node has lost its leader. Only a permanent learner gives it: it must then reach new instances at the
   * listed addresses before they bootstrap a cluster (MF12).
   */
  readonly lacksLeader?: (() => boolean) | undefined;
}

/**
 * Finds out which node responds at each listed address, for as long as this node runs: a name may resolve only later,
 * or to another machine after a restart. Each address has a loop of its own, so that a silent one delays no other.
 */
export class MemberSurvey {
  readonly #deps: MemberSurveyDeps;
  /** The latest reports, by the entry in the list of members, and then by each address that the entry resolves to. */
  readonly #reports: Map<string, Map<string, AddressReport>>;
  readonly #stopping = new AbortController();
  /** The reports whose node has disconnected since. That node may have come back at another address. */
  readonly #outdated = new WeakSet<AddressReport>();
  /**
   * While it is set, formation is waiting for the reports, so they are renewed often, even for peers that stay
   * connected.
   */
  isUrgent = false;
  #lastFindMs = -Infinity;

  constructor(deps: MemberSurveyDeps) {
    this.#deps = deps;
    // Lift the limit of listeners, because the loop of each name and of each address listens to this signal.
    setMaxListeners(0, this.#stopping.signal);
    this.#reports = new Map(
      deps.addresses.map((address) => [address, new Map([[address, { address, kind: "unasked" }]])]),
    );
  }

  get reports(): readonly AddressReport[] {
    return [...this.#reports].flatMap(([name, byAddress]) => {
      const all = [...byAddress.values()].map((report) => ({ ...report, name }));
      return all.filter((report) => report.kind !== "unreachable" || !isCoveredByOtherFamily(report, all));
    });
  }

  /** Whether a listed address has begun to respond so recently that a permanent learner may not have dialled it yet. */
  get hasNewNode(): boolean {
    return this.#deps.clock.nowMs() - this.#lastFindMs < timing.bootstrapDelayMs;
  }

  start(): void {
    const unsubscribe = this.#deps.transport.onPeerEvent(({ kind, peerId }) => {
      if (kind === "connected") return;
      for (const report of [...this.#reports.values()].flatMap((byAddress) => [...byAddress.values()])) {
        if (report.kind === "node" && report.node.peerId === peerId) this.#outdated.add(report);
      }
    });
    this.#stopping.signal.addEventListener("abort", unsubscribe);
    for (const [name, reports] of this.#reports) void this.#followName(name, reports);
  }

  stop(): void {
    this.#stopping.abort();
  }

  /**
   * Probes the listed addresses and `more`, and returns the first at which a node with this node's identity responds.
   * It opens no session.
   */
  async findClone(more: readonly string[]): Promise<string | undefined> {
    const clones: string[] = [];
    const end = new AbortController();
    const probe = (address: string) =>
      this.#peerAt(address, end.signal).catch((error: unknown) => void (isClone(error) && clones.push(address)));
    // Other failures of an address are ignored here, because the regular survey reports them.
    const probes = [...this.#deps.addresses, ...more].map(async (name) =>
      Promise.all((await this.#resolve(name)).map(probe)),
    );
    await Promise.race([Promise.allSettled(probes), sleep(this.#deps.clock, limits.cloneProbeMs, end.signal)]);
    end.abort();
    return clones[0];
  }

  async #followName(name: string, reports: Map<string, AddressReport>): Promise<void> {
    const { signal } = this.#stopping;
    for (let followed: readonly string[] = []; !signal.aborted;) {
      const found = await this.#resolve(name).catch(asAspenError);
      const addresses = found instanceof AspenError ? [] : found;
      for (const address of reports.keys()) if (!addresses.includes(address)) reports.delete(address);
      if (found instanceof AspenError) reports.set(name, { address: name, kind: "unreachable", reason: found.message });
      for (const address of addresses) if (!followed.includes(address)) void this.#follow(address, reports);
      followed = addresses;
      await this.#pause();
    }
  }

  async #pause(): Promise<void> {
    const { clock, lacksLeader } = this.#deps;
    const { signal } = this.#stopping;
    if (this.isUrgent) return sleep(clock, limits.formationPeriodMs, signal);
    if (lacksLeader === undefined) return sleep(clock, limits.surveyPeriodMs, signal);
    for (let waitedMs = 0; waitedMs < limits.surveyPeriodMs; waitedMs += limits.formationPeriodMs) {
      await sleep(clock, limits.formationPeriodMs, signal);
      if (signal.aborted || lacksLeader()) return;
    }
  }

  /**
   * Resolves a list entry to addresses. A name that this node announces itself stays unresolved, unless it stands for
   * several nodes, because a node may be unable to look up or reach its own name.
   */
  async #resolve(name: string): Promise<readonly string[]> {
    const resolving = this.#deps.resolve?.(name) ?? Promise.resolve([name]);
    if (name.startsWith("/ip") || !this.#isOwn(name)) return resolving;
    const addresses = await resolving.catch(() => []);
    return new Set(addresses.map((address) => familyOf({ address }))).size < addresses.length ? addresses : [name];
  }

  async #follow(address: string, reports: Map<string, AddressReport>): Promise<void> {
    const { signal } = this.#stopping;
    let report: AddressReport = { address, kind: "unasked" };
    reports.set(address, report);
    while (!signal.aborted && report.kind !== "self") {
      const next: AddressReport = await this.#redialingMeanwhile(address, this.#ask(report, signal));
      // `#followName` removes the report of an address when the listed DNS name no longer resolves to that address. If
      // that has happened during the request above, stop polling the address.
      if (reports.get(address) !== report) return;
      if (isResponse(next) && !isResponse(report)) this.#lastFindMs = this.#deps.clock.nowMs();
      report = next;
      reports.set(address, report);
      // A node that has rejected this one is asked less often, because both nodes log each refusal.
      const isRejected = report.kind === "otherSecret" || report.kind === "refusing";
      await (isRejected ? sleep(this.#deps.clock, limits.surveyPeriodMs, signal) : this.#pause());
    }
  }

  /**
   * Keeps dialling a silent address while a permanent learner lacks its leader. A request to a machine that has lost
   * power takes seconds to fail, and a new instance at its address would have bootstrapped a cluster by then (MF12).
   */
  async #redialingMeanwhile(address: string, asking: Promise<AddressReport>): Promise<AddressReport> {
    const { clock, lacksLeader } = this.#deps;
    const { signal } = this.#stopping;
    if (lacksLeader === undefined) return asking;
    while ((await waitAtMost(clock, 2 * limits.formationPeriodMs, asking, signal)) === undefined && !signal.aborted) {
      // The report is not needed: the call itself tells the new instance of this node.
      if (lacksLeader()) void this.#ask({ address, kind: "unasked" }, signal);
    }
    return asking;
  }

  async #ask(last: AddressReport, signal: AbortSignal): Promise<AddressReport> {
    const { transport, peers, onFound } = this.#deps;
    const { address } = last;
    const isConnected =
      last.kind === "node" && !this.#outdated.has(last) && transport.connectedPeers.includes(last.node.peerId);
    if (isConnected && !this.isUrgent && this.#deps.lacksLeader?.() !== true) return last;
    try {
      const peerId = isConnected ? last.node.peerId : await this.#peerAt(address, signal);
      if (peerId === transport.localPeerId) return { address, kind: "self" };
      const suffix = `/p2p/${peerId}`;
      const peer = { peerId, addresses: [address.endsWith(suffix) ? address : `${address}${suffix}`] };
      const node = await peers.describe(peer);
      if (!isConnected && !signal.aborted) onFound(peer, node);
      return { address, kind: "node", node, hasSameName: await this.#hasSameName(node) };
    } catch (error) {
      if (signal.aborted) return last;
      if (isClone(error)) return { address, kind: "clone" };
      if (!(error instanceof AspenError)) throw error;
      if (error.details["isOwnAddress"] === true) return { address, kind: "self" };
      if (error.code === "unauthorized") return { address, kind: "otherSecret" };
      if (error.code === "forbidden") return { address, kind: "refusing", reason: error.message };
      // A node with another secret soon stops itself. Keep mentioning the secret after that, because it is the real
      // cause.
      const wasOtherSecret =
        last.kind === "otherSecret" || (last.kind === "unreachable" && last.reason.endsWith(HAD_OTHER_SECRET));
      return { address, kind: "unreachable", reason: rootMessageOf(error) + (wasOtherSecret ? HAD_OTHER_SECRET : "") };
    }
  }

  /**
   * Whether another new node has the same single name as its list, so that the name stands for several nodes. Asking is
   * necessary because a load balancer, or round-robin DNS, shows each node only one of the others.
   */
  async #hasSameName({ peerId, isInitialized }: NodeDescription): Promise<boolean> {
    const { addresses, peers } = this.#deps;
    if (isInitialized || addresses.length > 1) return false;
    return peers.request(peerId, { kind: "hasOnlyName", addresses: selectAddresses(addresses) });
  }

  #isOwn(address: string): boolean {
    return this.#deps.transport.addresses.some((own) => own === address || own.startsWith(`${address}/p2p/`));
  }

  /**
   * Finds the peer id at an address by a probe, which opens no session. A second session with a connected peer would
   * replace the first one.
   */
  async #peerAt(address: string, signal: AbortSignal): Promise<PeerId> {
    const { transport } = this.#deps;
    return this.#isOwn(address)
      ? transport.localPeerId
      : transport.probe(address, { deadlineMs: limits.dialMs, signal });
  }
}

/**
 * Whether a failure at one address of a name can be ignored, because the nodes respond over the other IP version. A
 * machine may have addresses of both versions, and listen or be reachable only at one. That is assumed if nothing
 * responds over this version, or if the other one has at least as many addresses and all of them respond.
 */
function isCoveredByOtherFamily(failure: AddressReport, all: readonly AddressReport[]): boolean {
  const same = all.filter((report) => familyOf(report) === familyOf(failure));
  const other = all.filter((report) => !same.includes(report));
  return same.some(isResponse) ? other.length >= same.length && other.every(isResponse) : other.some(isResponse);
}

function isResponse({ kind }: AddressReport): boolean {
  return kind !== "unreachable" && kind !== "unasked";
}

function familyOf({ address }: { readonly address: string }): string | undefined {
  return address.split("/")[1];
}

function isClone(error: unknown): boolean {
  return error instanceof AspenError && error.details["isOwnAddress"] === false;
}

/**
 * Returns the message of the innermost cause, because the system's error says the most: `connect ECONNREFUSED …` or
 * `getaddrinfo ENOTFOUND …`.
 */
export function rootMessageOf(error: Error): string {
  const cause: unknown = error instanceof AggregateError ? error.errors[0] : error.cause;
  return isError(cause) ? rootMessageOf(cause) : error.message;
}
