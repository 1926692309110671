import type { CompareResult, Expected } from "@aspenjs/kv";
import { encodeText, printable, UsageError, type Checked } from "@aspenjs/operator/internal";
import { Option } from "commander";
import { countParser } from "../../arguments/arg-parser.ts";
import { printWithValue } from "../../content/entry-content.ts";
import { EXIT_CODES } from "../../exit-code.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { entryJson, entryTable } from "../../output/entry-output.ts";
import type { Report } from "../../output/report.ts";
import { readValue } from "./kv-arguments.ts";
import { addLifetimeOptions, bindingOf, type LifetimeOptions } from "./lifetime-options.ts";

interface CasOptions extends LifetimeOptions {
  readonly value: string;
  readonly expectAbsent?: boolean;
  readonly expect?: string;
  readonly expectRevision?: number;
}

type Conflict = Extract<Checked<CompareResult>, { readonly outcome: "conflict" }>;

export function kvCasCommand(): AspenCommand {
  const command = new AspenCommand("cas")
    .summary("compare and swap a key")
    .description("Sets the value of a key if the key is as expected. Exits with 3 when it is not.")
    .argument("<key>", "the key")
    .requiredOption("--value <value>", "the new value; - reads standard input")
    .addOption(
      new Option("--expect-absent", "expect that the key does not exist").conflicts(["expect", "expectRevision"]),
    )
    .addOption(new Option("--expect <value>", "expect this value").conflicts("expectRevision"))
    .option("--expect-revision <revision>", "expect that the key was last modified at this revision", countParser(1));
  return addLifetimeOptions(command)
    .examples(
      ["aspen kv cas leader --expect-absent --value node-1", "only the first caller succeeds"],
      ["aspen kv cas nightly-report --expect-absent --value node-1 --ttl 30s", "the key is free again after 30 s"],
      "aspen kv cas counter --expect 41 --value 42",
      "aspen kv cas config --expect-revision 17 --value - < config.json",
    )
    .run(async (invocation, key: string, options: CasOptions) => {
      const expected = parseExpected(options);
      const value = await readValue(options.value, invocation.host);
      return invocation.withClient(async (client) => {
        const result = await client.store.write({
          kind: "compareAndSwap",
          key,
          expected,
          value,
          ...bindingOf(options),
        });
        if (result.outcome === "ok") {
          await invocation.print(swapReport(result));
          return EXIT_CODES.ok;
        }
        await printWithValue(invocation, client, result.actual, conflictReport(result));
        invocation.hint(`aspen: conflict: ${conflictText(key, result)}`);
        return EXIT_CODES.negative;
      });
    });
}

function parseExpected({ expectAbsent, expect, expectRevision }: CasOptions): Expected {
  if (expectAbsent === true) return { kind: "absent" };
  if (expect !== undefined) return { kind: "value", value: encodeText(expect) };
  if (expectRevision !== undefined) return { kind: "modRevision", modRevision: expectRevision };
  throw new UsageError("specify --expect-absent, --expect VALUE or --expect-revision N");
}

function conflictText(key: string, { actual }: Conflict): string {
  const name = printable(key);
  if (actual === undefined) return `key "${name}" does not exist`;
  return `key "${name}" exists, last modified at revision ${actual.modRevision}`;
}

function swapReport({ outcome, revision }: Checked<CompareResult>): Report {
  return { json: { outcome, revision }, table: () => `revision ${revision}`, raw: () => `${revision}\n` };
}

function conflictReport({ outcome, revision, actual }: Conflict): Omit<Report, "raw"> {
  return {
    json: { outcome, revision, actual: actual === undefined ? null : entryJson(actual) },
    table: (view) => (actual === undefined ? "" : entryTable([actual], view)),
  };
}
