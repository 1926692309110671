/**
 * What the commands for locks, elections, queues and services share: the namespace and prefix of their keys, and the
 * options of the lease that holds them.
 */
import { hostname } from "node:os";
import { coordinate, type Coordination } from "@aspenjs/coordination";
import type { KeyValueStore } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { createNamespace } from "@aspenjs/store-kit";
import { Option } from "commander";
import { argParser } from "../../arguments/arg-parser.ts";
import { parseTimeToLive } from "../../arguments/lease-argument.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { limits } from "../../limits.ts";

export interface ScopeOptions {
  readonly namespace?: string;
  readonly prefix?: string;
}

export interface LeaseOptions {
  readonly ttl: number;
  readonly label?: string;
}

export interface Scope {
  readonly coordination: Coordination;
  readonly label: string;
  /** The store, and in `where` its key prefix, for functions such as `listQueues` that read the keys directly. */
  readonly store: KeyValueStore;
  readonly where: { readonly prefix?: string };
}

/** Creates a command that has the options `--namespace` and `--prefix`. */
export function scopedCommand(name: string): AspenCommand {
  return new AspenCommand(name)
    .option("--namespace <name>", "work in this namespace, such as app for a ticket with the prefix app/")
    .option("--prefix <prefix>", 'the prefix that programs give to coordinate (default: "coordination/")');
}

export function ttlOption(): Option {
  return new Option("--ttl <duration>", "how long the others wait if this process dies")
    .argParser(argParser(parseTimeToLive))
    .default(limits.holdTtlMsDefault, "10s");
}

export function labelOption(): Option {
  return new Option("--label <text>", "names this process in listings (default: host name and process ID)");
}

/**
 * Returns the time between SIGTERM and SIGKILL for a command whose lock is lost. The holder learns of the loss when a
 * third of the time to live is left, and the command must be dead before another process can get the lock.
 */
export function graceMsOf({ ttl }: LeaseOptions): number {
  return ttl / 5;
}

export function withScope<Result>(
  invocation: Invocation,
  options: ScopeOptions & Partial<LeaseOptions>,
  work: (scope: Scope) => Promise<Result>,
): Promise<Result> {
  const { namespace, prefix, ttl = limits.holdTtlMsDefault, label = `${hostname()}:${process.pid}` } = options;
  return invocation.withClient(async (client) => {
    // Locks, queues and services handle large values themselves, so they take the plain store type, without its checks.
    const root = client.store as unknown as KeyValueStore;
    const store = namespace === undefined ? root : createNamespace(root, namespace.replace(/(?<=.)\/$/, ""));
    const where = prefix === undefined ? {} : { prefix };
    await using coordination = coordinate(store, { ...where, ttlMs: ttl, label });
    try {
      return await work({ coordination, label, store, where });
    } catch (error) {
      if (AspenError.isCode(error, "forbidden") && namespace === undefined && prefix === undefined) {
        invocation.hint("if the ticket is limited to a prefix, such as app/, add --namespace app");
      }
      throw error;
    }
  });
}
