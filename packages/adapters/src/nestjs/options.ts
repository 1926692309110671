import type { AspenClient, ConnectOptions, open, PeerConnectOptions, TicketSource } from "@aspenjs/embedded";
import { assertKnownOptions, is, wrongCall } from "@aspenjs/kv/internal";
import type { QueueOptions, WorkOptions } from "@aspenjs/queue";
import type { FactoryProvider, ModuleMetadata } from "@nestjs/common";
import { isClient } from "../client.ts";

/** The options of `aspen.queue`, and those of the queue's processors. */
export interface RegisterQueueOptions extends QueueOptions<unknown> {
  /** Options of `queue.work` for the processors. Those of `@Processor` take precedence. */
  readonly worker?: WorkOptions;
}

/** The options of `AspenModule.forRoot`. Give exactly one of `open`, `connect` and `client`. */
export interface AspenModuleOptions {
  /** Runs a node in this process, with these options of `open`. */
  readonly open?: Parameters<typeof open>[0] | undefined;
  /** Uses a running cluster, with these options of `connect`. */
  readonly connect?:
    | PeerConnectOptions
    | (ConnectOptions & { readonly ticket?: string | TicketSource | undefined })
    | undefined;
  /** Uses a client that you have made. It stays open unless you set `closeClient`. */
  readonly client?: AspenClient | undefined;
  /** Whether the module closes the client at the end of the shutdown. Default: only if the module has made it. */
  readonly closeClient?: boolean | undefined;
  /** Options for all queues. Those of `registerQueue` take precedence. */
  readonly defaultQueueOptions?: RegisterQueueOptions | undefined;
  /** With `false`, processors take no jobs until you call `start` of `AspenWorkers`. Default: `true`. */
  readonly startWorkers?: boolean | undefined;
  /**
   * How long a shutdown waits for jobs. Then running jobs are aborted and returned to the queue, and calls that wait for
   * jobs, such as `queue.result`, reject with `shutting_down`. Default: half of `handOverMs` if the client has
   * a node, which is 12,000 unless that is set, and otherwise 5,000.
   */
  readonly shutdownTimeoutMs?: number | undefined;
}

/** Options that are computed from other providers, such as a configuration service. */
export interface AsyncOptions<Options> {
  /** The modules that export the providers in `inject`. */
  readonly imports?: ModuleMetadata["imports"];
  readonly inject?: FactoryProvider["inject"];
  readonly useFactory: FactoryProvider<Options>["useFactory"];
}

export const ROOT_EXAMPLE = 'AspenModule.forRoot({ open: { directory: "data" } })';
export const QUEUE_EXAMPLE = 'AspenModule.registerQueue({ name: "mails", attempts: 3, backoff: { delayMs: 1_000 } })';

const TIMEOUT_MS_MAX = 2 ** 31 - 1;
const OBJECT = is.satisfying("an object", (value) => typeof value === "object" && value !== null);
const ROOT_SHAPES = {
  open: OBJECT,
  connect: OBJECT,
  client: is.satisfying("a client; await its promise in the factory of forRootAsync", isClient),
  closeClient: is.boolean,
  defaultQueueOptions: OBJECT,
  startWorkers: is.boolean,
  shutdownTimeoutMs: is.satisfying(
    `a whole number of milliseconds from 0 to ${TIMEOUT_MS_MAX}`,
    (value) => Number.isInteger(value) && Number(value) >= 0 && Number(value) <= TIMEOUT_MS_MAX,
  ),
};

/** Checks the module's own options. The client and the queues check those that are passed on to them. */
export function checkRootOptions(options: AspenModuleOptions): AspenModuleOptions {
  assertKnownOptions(options, ROOT_SHAPES, ROOT_EXAMPLE);
  if ([options.open, options.connect, options.client].filter((source) => source !== undefined).length !== 1) {
    throw wrongCall("the options must have exactly one of open, connect and client", ROOT_EXAMPLE);
  }
  return options;
}

export function assertAsyncOptions(options: AsyncOptions<unknown>, example: string): void {
  assertKnownOptions(options, ["imports", "inject", "useFactory"], example);
  if (typeof options.useFactory !== "function") throw wrongCall("options.useFactory must be a function", example);
}
