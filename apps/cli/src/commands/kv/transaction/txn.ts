import type { TransactionCommand } from "@aspenjs/kv";
import { EXIT_CODES, type ExitCode } from "../../../exit-code.ts";
import { storeForLines } from "../../../content/entry-content.ts";
import { AspenCommand } from "../../../invocation/aspen-command.ts";
import type { Invocation } from "../../../invocation/invocation.ts";
import { limits } from "../../../limits.ts";
import type { Host } from "../../../terminal/host.ts";
import { readLines } from "../../../terminal/line-reader.ts";
import { textChunks } from "../../../terminal/text-chunks.ts";
import { overlongTransaction, TransactionReader, type TransactionSection } from "./transaction-reader.ts";
import { transactionReport, truncatedResults } from "./transaction-report.ts";

/** The prompt for each section of a transaction, worded as in etcdctl. */
const PROMPTS: Readonly<Record<TransactionSection, string>> = {
  compares: "compares:\n",
  success: "success requests (get, put, del):\n",
  failure: "failure requests (get, put, del):\n",
};

const FORMAT_HELP = `
The input has three sections. An empty line or the end of the input ends a section:

  compares    value("KEY") = "TEXT", or version, create, mod or lease ("KEY") = "NUMBER"; operators are = != < >
              For a key that does not exist, all numbers are 0 and every comparison of its value is false.
  success     operations to run if all comparisons are true, or if there are none
  failure     operations to run otherwise

  put KEY VALUE [--lease=ID | --ttl=DURATION | --keep-lifetime] [--prev-kv]
  get KEY [RANGE_END | --prefix] [--limit=N] [--keys-only] [--count-only] [--reverse]
  del KEY [RANGE_END | --prefix] [--prev-kv]

Quote words as in a shell. Double quotes support escapes such as \\n, \\t, \\", \\\\ and \\u00e9, and \\xHH for a byte of a
binary value. Arguments that start with a dash follow --.
`;

export function kvTxnCommand(): AspenCommand {
  return new AspenCommand("txn")
    .summary("run a transaction")
    .description(
      "Reads a transaction from standard input, in the format of etcdctl: comparisons, and the operations to run if they are\n" +
        "true or false. The operations run atomically, at one revision. Exits with 3 when a comparison is false.",
    )
    .notes(FORMAT_HELP)
    .examples(["aspen kv txn", "prompts for each section"], "aspen kv txn < transaction.txt", [
      `printf 'version("job") = "0"\\n\\nput job mine --ttl=30s\\n\\nget job\\n' | aspen kv txn`,
      "take a lock, or print its owner",
    ])
    .run(async (invocation) => runTransaction(invocation, await readTransaction(invocation.host)));
}

async function runTransaction(invocation: Invocation, command: TransactionCommand): Promise<ExitCode> {
  const result = await invocation.withClient(({ store }) => storeForLines(invocation, store).write(command));
  await invocation.print(transactionReport(command, result));
  for (const number of truncatedResults(result)) {
    invocation.hint(`result ${number} is truncated; use a larger --limit`);
  }
  return result.succeeded ? EXIT_CODES.ok : EXIT_CODES.negative;
}

/**
 * Reads the transaction from standard input. On a terminal it prompts and stops after the last section, and other input
 * is read to its end.
 * @throws UsageError
 */
async function readTransaction({ terminal }: Host): Promise<TransactionCommand> {
  const { input, errors } = terminal;
  const reader = new TransactionReader();
  let prompted: TransactionSection | undefined;
  const prompt = async (): Promise<void> => {
    const { section } = reader;
    if (!input.isTty || section === undefined || section === prompted) return;
    prompted = section;
    await errors.write(PROMPTS[section]);
  };
  await prompt();
  for await (const line of readLines(textChunks(input.chunks()), limits.transactionTextBytesMax)) {
    if (line.kind === "overlong") throw overlongTransaction();
    reader.line(line.bytes);
    if (input.isTty && reader.section === undefined) break;
    await prompt();
  }
  return reader.finish();
}
