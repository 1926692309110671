import { coordinationPrefixOf } from "@aspenjs/coordination/internal";
import type { CallOptions, ClusterController, KeyValueStore, NodeObservation, StateCheck } from "@aspenjs/kv";
import { ASK_NEAREST, assertKnownOptions } from "@aspenjs/kv/internal";
import type { NodeId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { outsideContext } from "@aspenjs/runtime/internal";
import { environmentOf } from "@aspenjs/store-kit/internal";
import { coordinationFamilies } from "./coordination-families.ts";
import { CoordinationReader, SCRAPE_WAIT_MS } from "./coordination-reader.ts";
import { expositionText } from "./exposition.ts";
import { nodeFamilies, type NodeReading } from "./node-families.ts";

/** The result of `open`, `connect`, their lazy forms, or `openMemory`. */
export interface MetricsClient {
  readonly store: KeyValueStore;
  readonly cluster: Pick<ClusterController, "getMetrics">;
  observe(options?: CallOptions): Promise<NodeObservation>;
  checkState(options?: CallOptions & { readonly withDetails?: boolean }): Promise<StateCheck>;
}

const EXAMPLE = 'metricsText(aspen, { prefix: "shop/coordination/" })';
/** Each client keeps a scraper for each prefix, because counters grow from one scrape to the next. */
const SCRAPERS = new WeakMap<MetricsClient, Map<string, Scraper>>();

/**
 * Returns the metrics of the client's node, and of the queues and locks, in the text format of Prometheus. An outage does not
 * fail the call, so the application's other metrics still arrive: `aspen_node_up` or `aspen_coordination_up` is then 0.
 * @param options `prefix` is where the keys of queues and locks are; the default is `coordination/`
 * @throws AspenError `invalid_request` for wrong arguments
 * @example
 * response.end((await register.metrics()) + (await metricsText(aspen)));
 */
export async function metricsText(
  client: MetricsClient,
  options: { readonly prefix?: string | undefined } = {},
): Promise<string> {
  assertKnownOptions(options, ["prefix"], EXAMPLE);
  const { prefix = coordinationPrefixOf([]) } = options;
  if (typeof client?.checkState !== "function" || typeof prefix !== "string") {
    throw new AspenError("invalid_request", `give the client itself, and the prefix as a string. Example: ${EXAMPLE}`);
  }
  const scrapers = SCRAPERS.get(client) ?? new Map<string, Scraper>();
  const scraper = scrapers.get(prefix) ?? new Scraper(client, prefix);
  SCRAPERS.set(client, scrapers.set(prefix, scraper));
  return scraper.read();
}

class Scraper {
  readonly #client: MetricsClient;
  readonly #coordination: CoordinationReader;
  /** The node that responded last, which is reported as down while none responds. */
  #nodeId: NodeId | undefined;
  #running: Promise<string> | undefined;

  constructor(client: MetricsClient, prefix: string) {
    const { store } = client;
    const { clock, retryClock, logger } = environmentOf(store);
    this.#client = client;
    this.#coordination = new CoordinationReader({
      // The dates of waiters come from `clock`, which stands still in `openMemory`, and so cannot end a wait.
      clock: {
        wallMs: () => clock.wallMs(),
        nowMs: () => retryClock.nowMs(),
        setTimer: (delayMs, callback) => retryClock.setTimer(delayMs, callback),
      },
      connect: () => Promise.resolve({ store }),
      prefix,
      note: (text) => logger?.log("warn", text),
    });
  }

  /**
   * Returns the metrics as text. Requests that arrive while the node is being read share that result. The reading runs
   * outside the caller's async context, so that its spans do not appear in the trace of whichever request came first.
   */
  read(): Promise<string> {
    return (this.#running ??= outsideContext(() => this.#read().finally(() => (this.#running = undefined))));
  }

  async #read(): Promise<string> {
    const node = await this.#readNode();
    // Without a leader, reading queues and locks would only time out.
    const hasLeader = node?.metrics?.leader !== undefined;
    const coordination = hasLeader ? await this.#coordination.read(SCRAPE_WAIT_MS) : this.#coordination.unread();
    return expositionText([...nodeFamilies(node === undefined ? [] : [node]), ...coordinationFamilies(coordination)]);
  }

  async #readNode(): Promise<NodeReading | undefined> {
    const client = this.#client;
    const options = { deadlineMs: SCRAPE_WAIT_MS, [ASK_NEAREST]: true };
    let isTicketRefused = false;
    const [metrics, observed, checked] = await Promise.all([
      client.cluster.getMetrics(options).catch((error: unknown) => {
        isTicketRefused = AspenError.isCode(error, "unauthorized");
        return this.#leaveOut("warn")(error);
      }),
      // A healthy node rejects these two if its release or the client's ticket does not allow them.
      client.observe(options).catch(this.#leaveOut("debug")),
      client.checkState({ ...options, withDetails: true }).catch(this.#leaveOut("debug")),
    ]);
    const nodeId = (this.#nodeId = metrics?.nodeId ?? this.#nodeId);
    if (nodeId === undefined) return undefined;
    const observation = observed?.nodeId === nodeId ? observed : undefined;
    const check = checked?.nodeId === nodeId ? checked : undefined;
    const { damage, details } = check ?? {};
    return { nodeId, metrics, isTicketRefused, observation, blobRepairs: check, damage, details };
  }

  #leaveOut(level: "warn" | "debug"): (error: unknown) => undefined {
    return (error) => {
      if (!(error instanceof AspenError)) throw error;
      const { logger } = environmentOf(this.#client.store);
      logger?.log(level, "metrics of the node cannot be read", { reason: error.message });
    };
  }
}
