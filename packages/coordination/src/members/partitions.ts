import { loadOnDemand } from "#platform/on-demand";
import { bindToContext } from "@aspenjs/runtime/internal";
import {
  assertFunction,
  assertInteger,
  assertOptions,
  assertWaitOptions,
  type Context,
} from "@aspenjs/store-kit/internal/primitives";
import type { Hold } from "../locks/lock-handle.ts";
import { type BackgroundOptions, report } from "../report.ts";
import type { PartitionMember } from "./partition-member.ts";

const COUNT_MAX = 4_096;

/** How many partitions there are. */
export interface PartitionsOptions {
  /** The number of partitions, at most 4,096. All members at one time must give the same number. */
  readonly count: number;
}

/** Partitions of work, numbered from 0, that the live members share evenly. */
export interface Partitions {
  /**
   * Joins as a member, and calls the handler for each partition that it gets. The partition stays with the member until
   * `hold.signal` has aborted and the handler has ended. A handler that fails is reported and called again.
   * @throws AspenError `conflict` if the other members have another count
   */
  run(handler: (partition: number, hold: Hold) => unknown, options?: BackgroundOptions): Promise<PartitionMember>;
}

export function partitions(context: Context, name: string, options: PartitionsOptions): Partitions {
  const variants = context.prefixOf("partitions", name);
  assertOptions(options, ["count"]);
  assertInteger("the count of partitions", options?.count, 1, COUNT_MAX);
  const { count } = options;
  const prefix = `${variants}${count}/`;
  return {
    async run(handler, how) {
      assertFunction("the handler of partitions", handler);
      assertWaitOptions(how, ["onError"]);
      const onError = bindToContext((error: unknown) => report(`the partitions "${name}"`, how?.onError, error));
      const { joinPartitions } = await loadOnDemand(how?.signal, context.closing);
      return joinPartitions({ context, name, variants, prefix, count, handler, onError }, how?.signal);
    },
  };
}
