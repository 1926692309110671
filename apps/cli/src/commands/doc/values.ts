import { limits as apiLimits } from "@aspenjs/kv";
import { encodeText, formatBytes, printable, UsageError } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { argParser } from "../../arguments/arg-parser.ts";
import { parsePath } from "../../arguments/path-argument.ts";
import { openLocalFile } from "../../content/local-source.ts";
import { writeOutput } from "../../content/output.ts";
import { PieceReader } from "../../content/piece-reader.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { DOCUMENT_ARGUMENT, withDocument, type DocumentArgument } from "./document-argument.ts";
import { valueJson, valueText } from "./document-output.ts";

export function docSetCommand(): AspenCommand {
  return new AspenCommand("set")
    .summary("set the value of a key")
    .description(
      "Sets the value of a key of a document. Without a value, or with -, the value is read from standard input. A copy in a\n" +
        'file can be changed offline; "aspen doc sync" shares the changes.',
    )
    .argument(...DOCUMENT_ARGUMENT)
    .argument("<key>", "the key")
    .argument("[value]", "its value; - reads standard input, byte for byte")
    .option("--file <file>", "the content of this file is the value", argParser(parsePath))
    .examples(
      "aspen doc set notes title Trees",
      ["aspen doc set notes.aspendoc title Trees", "in a copy, also offline"],
      ["aspen doc set notes photo --file photo.jpg", "up to 1 MiB"],
    )
    .run(
      async (
        invocation,
        document: DocumentArgument,
        key: string,
        text: string | undefined,
        { file }: { readonly file?: string },
      ) => {
        if (file !== undefined && text !== undefined) throw new UsageError("specify either a value or --file");
        const isContent = text === undefined || text === "-";
        const value = isContent ? await readContent(invocation, file ?? "-") : encodeText(text);
        await withDocument(invocation, document, (opened) => opened.put(key, value));
        await invocation.printDone({ key, byteLength: value.byteLength }, `${printable(key)} is set`);
      },
    );
}

async function readContent({ host }: Invocation, file: string): Promise<Uint8Array> {
  const source = await openLocalFile(file, host, "a value is one file");
  const value = await new PieceReader(source.pieces()).takeAll(apiLimits.valueBytesMax + 1);
  if (value.byteLength <= apiLimits.valueBytesMax) return value;
  const max = formatBytes(apiLimits.valueBytesMax);
  throw new AspenError(
    "value_too_large",
    `a value of a document has at most ${max}; "aspen blob add" stores larger files`,
  );
}

export function docGetCommand(): AspenCommand {
  return new AspenCommand("get")
    .summary("get the value of a key")
    .description("Prints the value of a key of a document. Exits with 3 when the key has none.")
    .argument(...DOCUMENT_ARGUMENT)
    .argument("<key>", "the key")
    .option("--file <file>", "write the value to this file", argParser(parsePath))
    .examples(
      "aspen doc get notes title",
      ["aspen doc get notes title -o json", "with its author and time"],
      ["aspen doc get notes photo -o raw > photo.jpg", "byte for byte"],
    )
    .run(async (invocation, document: DocumentArgument, key: string, { file }: { readonly file?: string }) => {
      const found = await withDocument(invocation, document, (opened) => opened.get(key));
      if (found === undefined) throw new AspenError("not_found", `key "${key}" not found`);
      const value = found.value ?? new Uint8Array();
      if (file !== undefined && file !== "-") {
        await writeOutput(invocation, file, (output) => output.write(value));
        return invocation.hint(`${printable(file)}: ${formatBytes(value.byteLength)}`);
      }
      return invocation.print({
        json: valueJson(found),
        table: ({ widthMax }) => valueText(found, widthMax),
        raw: () => value,
      });
    });
}

export function docDeleteCommand(): AspenCommand {
  return new AspenCommand("del")
    .summary("delete keys")
    .description("Deletes keys of a document, also in all other copies once they are synchronized.")
    .argument(...DOCUMENT_ARGUMENT)
    .argument("[key...]", "up to 1,000 keys")
    .option("--prefix <prefix>", "delete every key with this prefix")
    .option("--all", "delete every key")
    .examples("aspen doc del notes title", ["aspen doc del notes --prefix drafts/", "all keys below drafts/"])
    .run(
      async (
        invocation,
        document: DocumentArgument,
        keys: readonly string[],
        { prefix, all = false }: { readonly prefix?: string; readonly all?: boolean },
      ) => {
        const isRange = prefix !== undefined || all;
        if (isRange === keys.length > 0 || (prefix !== undefined && all)) {
          throw new UsageError("specify keys, --prefix or --all");
        }
        if (prefix === "") throw new UsageError("an empty --prefix matches every key; use --all to delete all keys");
        const changes = isRange
          ? [{ kind: "deletePrefix", key: prefix ?? "", all } as const]
          : keys.map((key) => ({ kind: "delete", key }) as const);
        await withDocument(invocation, document, (opened) => opened.write(changes));
        const text = isRange ? `everything below "${printable(prefix ?? "")}" is deleted` : `${keys.length} deleted`;
        await invocation.printDone({ deleted: isRange ? null : keys.length }, text);
      },
    );
}
