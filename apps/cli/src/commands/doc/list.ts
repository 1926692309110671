import type { ClusterDocument } from "@aspenjs/client";
import type { DocumentStatus, DocumentValue } from "@aspenjs/kv";
import { formatCount, printable } from "@aspenjs/operator/internal";
import { countParser } from "../../arguments/arg-parser.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { limits } from "../../limits.ts";
import type { JsonValue, Report } from "../../output/report.ts";
import { itemTable, right } from "../../output/table.ts";
import { DOCUMENT_ARGUMENT, withDocument, type DocumentArgument } from "./document-argument.ts";
import { timeText, valueJson, valueText } from "./document-output.ts";

interface ListOptions {
  readonly prefix?: string;
  readonly limit?: number;
}

export function docListCommand(): AspenCommand {
  const [, description, parser] = DOCUMENT_ARGUMENT;
  return new AspenCommand("ls")
    .summary("list the documents of the cluster, or the keys of a document")
    .description(
      "Lists the documents of the cluster. With a document, lists its keys and values in the order of the keys.",
    )
    .argument("[document]", description, parser)
    .option("--prefix <prefix>", "only documents or keys with this prefix")
    .option(
      "--limit <n>",
      `maximum number of documents (default: all) or keys (default: ${limits.documentPageValues})`,
      countParser(1),
    )
    .examples(["aspen doc ls", "the documents of the cluster"], "aspen doc ls notes --prefix drafts/", [
      "aspen doc ls notes.aspendoc -o jsonl",
      "a copy, also offline",
    ])
    .run(async (invocation, document: DocumentArgument | undefined, { prefix = "", limit }: ListOptions) => {
      if (document === undefined) {
        const statuses = await invocation.withClient(({ documents }) =>
          documents.list({ prefix, limit: limit ?? Infinity }),
        );
        await invocation.print(documentsReport(statuses, prefix));
        for (const { name, heldBack } of statuses) if (heldBack) invocation.hint(`${name}: ${heldBack.join("; ")}`);
        return undefined;
      }
      const { values, isTruncated } = await withDocument(invocation, document, (opened) =>
        readValues(opened, prefix, limit ?? limits.documentPageValues),
      );
      await invocation.print(valuesReport(values, isTruncated));
      if (isTruncated) invocation.hint("there are more keys; use a larger --limit");
      return undefined;
    });
}

async function readValues(document: ClusterDocument, prefix: string, countMax: number) {
  const values: DocumentValue[] = [];
  for (;;) {
    const last = values.at(-1)?.key;
    const limit = Math.min(limits.documentPageValues, countMax - values.length);
    const page = await document.list({ prefix, limit, ...(last === undefined ? {} : { after: last }) });
    values.push(...page.values);
    if (!page.isTruncated || page.values.length === 0) return { values, isTruncated: false };
    if (values.length >= countMax) return { values, isTruncated: true };
  }
}

function valuesReport(values: readonly DocumentValue[], isTruncated: boolean): Report {
  const lines = values.map(valueJson);
  return {
    json: { values: lines, isTruncated },
    jsonLines: lines,
    table: (view) =>
      itemTable(values, view, {
        KEY: ({ key }) => printable(key),
        CHANGED: ({ timeUs }) => timeText(timeUs),
        VALUE: (value) => valueText(value, view.widthMax),
      }),
    raw: () => values.map(({ key }) => `${key}\n`).join(""),
  };
}

export function statusJson(status: DocumentStatus): { readonly [name: string]: JsonValue } {
  const { imported, transfer, exportedPrefixes, ...rest } = status;
  return {
    ...rest,
    exportedPrefixes,
    imported: imported === undefined ? null : { ...imported },
    transfer:
      transfer === undefined
        ? null
        : { ...transfer, equalForMs: transfer.equalForMs ?? null, problem: transfer.problem ?? null },
  };
}

function documentsReport(documents: readonly DocumentStatus[], prefix: string): Report {
  const lines = documents.map(statusJson);
  return {
    json: { documents: lines },
    jsonLines: lines,
    table: (view) => {
      if (documents.length === 0 && prefix !== "") return "no document has this prefix";
      if (documents.length === 0) return 'the cluster has no documents; "aspen doc create NAME" creates one';
      return itemTable(documents, view, {
        NAME: ({ name }) => printable(name),
        ENTRIES: right(({ entryCount }) => formatCount(entryCount)),
        PEERS: right(({ peerCount }) => formatCount(peerCount)),
        "KEYS OF THE CLUSTER": purposeText,
      });
    },
    raw: () => documents.map(({ name }) => `${name}\n`).join(""),
  };
}

function purposeText({ exportedPrefixes, imported }: DocumentStatus): string {
  if (exportedPrefixes.length > 0) return `exported: ${exportedPrefixes.map(printable).join(" ")}`;
  if (imported === undefined) return "-";
  const prefixes = imported.prefixes.length === 0 ? "all" : imported.prefixes.map(printable).join(" ");
  return `imported: ${prefixes}${imported.isEnabled ? "" : " (disabled)"}`;
}
