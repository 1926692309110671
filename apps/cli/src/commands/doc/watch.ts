import { countParser } from "../../arguments/arg-parser.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { runUntilInterrupted } from "../../terminal/interruption.ts";
import { DOCUMENT_ARGUMENT, withDocument, type DocumentArgument } from "./document-argument.ts";
import { changeJson, changeText } from "./document-output.ts";

interface WatchOptions {
  readonly prefix?: string;
  readonly count?: number;
}

export function docWatchCommand(): AspenCommand {
  return new AspenCommand("watch")
    .summary("watch a document for changes")
    .description(
      "Prints changes of all authors as they arrive, until Ctrl-C. A copy in a file is synchronized meanwhile, and other\n" +
        "commands can change it.",
    )
    .argument(...DOCUMENT_ARGUMENT)
    .option("--prefix <prefix>", "only keys with this prefix")
    .option("--count <n>", "exit after this many changes", countParser(1))
    .examples(["aspen doc watch notes", "until Ctrl-C"], ["aspen doc watch notes -o jsonl", "for programs"])
    .run((invocation, document: DocumentArgument, { prefix = "", count: countMax }: WatchOptions) =>
      withDocument(invocation, document, (opened) =>
        runUntilInterrupted(invocation.host, async (signal) => {
          let count = 0;
          for await (const change of opened.changes({ signal })) {
            const isShown =
              change.key.startsWith(prefix) || (change.kind === "deletePrefix" && prefix.startsWith(change.key));
            if (!isShown) continue;
            await invocation.print({
              json: changeJson(change),
              table: ({ widthMax }) => changeText(change, widthMax),
              raw: () => `${change.key}\n`,
            });
            count += 1;
            if (count === countMax) return;
          }
        }),
      ),
    );
}
