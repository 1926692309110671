import { limits as apiLimits, type DeleteResult, type KeyRange } from "@aspenjs/kv";
import { formatBytes, formatCount, UsageError, type Checked, type CheckedStore } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { Option } from "commander";
import { EXIT_CODES, type ExitCode } from "../../exit-code.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { limits } from "../../limits.ts";
import { entryJson, entryTable } from "../../output/entry-output.ts";
import type { Report } from "../../output/report.ts";
import { showTransfer } from "../../output/transfer-progress.ts";
import { watchForInterruption } from "../../terminal/interruption.ts";
import { keyRangeOf, keysOrPrefix, type KeysOrPrefix } from "./kv-arguments.ts";
import { RangeDeletion, type RangeDeletionProgress } from "./range-deletion.ts";

interface DelOptions {
  readonly prev?: boolean;
  readonly prefix?: string | true;
  readonly start?: string;
  readonly end?: string;
  readonly all?: boolean;
  readonly inParts?: boolean;
}

export function kvDelCommand(): AspenCommand {
  return new AspenCommand("del")
    .aliases(["rm", "delete"])
    .summary("delete keys")
    .description("Deletes keys or a range of keys, at one revision. Keys that do not exist are ignored.")
    .argument("[key...]", "the keys, without duplicates")
    .addOption(new Option("--prefix [prefix]", "delete keys with this prefix").conflicts(["start", "end", "all"]))
    .option("--start <key>", "first key of the range")
    .option("--end <key>", "end of the range, exclusive")
    .addOption(new Option("--all", "delete all keys").conflicts(["start", "end"]))
    .addOption(
      new Option(
        "--in-parts",
        `delete a range of any size, ${formatCount(limits.deletePartKeys)} keys at a time; not atomic`,
      ).conflicts("prev"),
    )
    .option("--prev", "print the deleted entries")
    .notes(`
One command deletes at most ${formatCount(apiLimits.changedKeysMax)} keys. Larger ranges require --in-parts: other clients see the range partly deleted,
and after Ctrl-C or an error the rest remains. Run the command again to delete it.
`)
    .examples(
      "aspen kv del greeting",
      "aspen kv del a b c --prev",
      ["aspen kv del --prefix session/", "all or nothing"],
      ["aspen kv del --start log/2024 --end log/2025 --in-parts", "any number of keys"],
    )
    .run((invocation, keys: readonly string[], options: DelOptions) => {
      const named = keysOrPrefix(keys, options.prefix);
      const range = rangeOf(named, options);
      if (range !== undefined && options.inParts === true) return deleteInParts(invocation, range);
      return deleteAtOnce(invocation, range ?? keys, options.prev ?? false);
    });
}

/**
 * Returns the range of keys that the options select, or `undefined` if the keys are given one by one.
 * @throws UsageError if the arguments conflict or select nothing
 */
function rangeOf({ keys, prefix }: KeysOrPrefix, options: DelOptions): KeyRange | undefined {
  const { start, end, all = false, inParts = false } = options;
  if (prefix === undefined && start === undefined && end === undefined && !all) {
    if (keys.length === 0) throw new UsageError("specify keys, --prefix, --start and --end, or --all");
    if (inParts) throw new UsageError("--in-parts requires --prefix, --start and --end, or --all");
    return undefined;
  }
  if (keys.length > 0) throw new UsageError("specify either keys or a range");
  if (all) return { kind: "prefix", prefix: "" };
  // An empty text is more likely an unset variable in a script than a request to delete everything.
  if (prefix === "" || (start === "" && end === undefined)) {
    throw new UsageError("an empty --prefix or --start matches every key; use --all to delete all keys");
  }
  if (start === "") throw new UsageError("an empty --start is before every key; omit it to start with the first key");
  return keyRangeOf(prefix, start, end);
}

async function deleteAtOnce(
  invocation: Invocation,
  target: KeyRange | readonly string[],
  returnPrevious: boolean,
): Promise<void> {
  const result = await invocation.withClient(({ store }) =>
    "kind" in target
      ? deleteRange(store, target, returnPrevious)
      : store.write({ kind: "deleteMulti", keys: target, returnPrevious }),
  );
  await invocation.print(delReport(result));
}

async function deleteRange(
  store: CheckedStore,
  range: KeyRange,
  returnPrevious: boolean,
): Promise<Checked<DeleteResult>> {
  try {
    // `rangeOf` returns the empty prefix only for --all.
    return await store.write({ kind: "deleteRange", range, all: true, returnPrevious });
  } catch (error) {
    if (!AspenError.isCode(error, "batch_too_large")) throw error;
    throw new AspenError("batch_too_large", `${tooLargeText(returnPrevious)}; --in-parts deletes them part by part`, {
      details: error.details,
      cause: error,
    });
  }
}

function tooLargeText(returnPrevious: boolean): string {
  const size = returnPrevious ? `, or --prev would print more than ${formatBytes(apiLimits.resultBytesMax)}` : "";
  return `nothing was deleted: the range has more than ${formatCount(apiLimits.changedKeysMax)} keys${size}`;
}

async function deleteInParts(invocation: Invocation, range: KeyRange): Promise<ExitCode> {
  const { host } = invocation;
  using interruption = watchForInterruption(host);
  return await invocation.withClient(async ({ store }) => {
    const deletion = new RangeDeletion({ store, range, signal: interruption.signal });
    const status = showTransfer(host, () => ({ pairs: deletion.progress.deletedCount }));
    try {
      const outcome = await deletion.run().finally(() => status.end());
      await invocation.print(partsReport(outcome));
      if (!outcome.isInterrupted) return EXIT_CODES.ok;
      invocation.hint("aspen: interrupted: the rest of the range was not deleted");
      return EXIT_CODES.failed;
    } catch (error) {
      invocation.hint(`${deletion.progress.deletedCount} keys were deleted; run the same command again to continue`);
      throw error;
    }
  });
}

function delReport({ revision, deletedCount, previous }: Checked<DeleteResult>): Report {
  return {
    json: {
      deletedCount,
      revision,
      ...(previous === undefined ? {} : { previous: previous.map((entry) => entryJson(entry)) }),
    },
    table: (view) => {
      const done = `${deletedCount} deleted; revision ${revision}`;
      return previous === undefined || previous.length === 0 ? done : `${done}\n${entryTable(previous, view)}`;
    },
    raw: () => `${deletedCount}\n`,
  };
}

function partsReport({ deletedCount, parts, revision }: RangeDeletionProgress): Report {
  return {
    json: { deletedCount, parts, revision },
    table: () => `${deletedCount} deleted in ${parts} ${parts === 1 ? "part" : "parts"}; revision ${revision}`,
    raw: () => `${deletedCount}\n`,
  };
}
