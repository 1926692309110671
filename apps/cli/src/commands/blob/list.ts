import type { BlobClient, BlobList, BlobTag } from "@aspenjs/client";
import type { StoredBlob } from "@aspenjs/kv";
import { formatBytes, formatCount, printable } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { Option } from "commander";
import { countParser } from "../../arguments/arg-parser.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { limits } from "../../limits.ts";
import type { Report } from "../../output/report.ts";
import { itemTable, right } from "../../output/table.ts";

interface ListOptions {
  readonly limit: number;
  readonly all?: boolean;
}

type TagsByHash = ReadonlyMap<string, readonly string[]>;

export function blobListCommand(): AspenCommand {
  return new AspenCommand("ls")
    .summary("list blobs and their tags")
    .description("Lists the blobs that the answering node knows, in the order of their hashes.")
    .option("--limit <n>", "maximum number of blobs", countParser(1), limits.blobPageItems)
    .addOption(new Option("--all", "no maximum").conflicts("limit"))
    .notes(`
KEYS counts the keys that name a blob: tags, tickets and large values. "aspen blob add" without --tag counts as one. A
blob without any is removed after a few minutes, unless it belongs to a directory.
`)
    .examples("aspen blob ls", ["aspen blob ls --all -o raw", "only the hashes"])
    .run((invocation, { limit, all = false }: ListOptions) =>
      invocation.withClient(async ({ blobs }) => {
        const countMax = all ? Number.POSITIVE_INFINITY : limit;
        const found = await readList(
          (after, count) => blobs.list({ ...after, limit: count }),
          ({ hash }) => hash,
          countMax,
        );
        const tags = await tagsByHash(blobs);
        await invocation.print(listReport(found, tags ?? new Map()));
        if (tags === undefined) invocation.hint("tags are not shown, because the ticket does not reach them");
        const more = found.isTruncated ? "; there are more, use --all or a larger --limit" : "";
        const count = found.items.length;
        // Other formats have no summary, but a limit that the user has not chosen must not pass unnoticed.
        if (invocation.options.output !== "table" && !(found.isTruncated && limit === limits.blobPageItems)) return;
        invocation.hint(`${formatCount(count)} ${count === 1 ? "blob" : "blobs"}${more}`);
      }),
    );
}

/** Reads a list page by page, until it ends or has `countMax` items. */
async function readList<Item>(
  readPage: (after: { readonly after?: string }, limit: number) => Promise<BlobList<Item>>,
  nameOf: (item: Item) => string,
  countMax: number,
): Promise<BlobList<Item>> {
  const items: Item[] = [];
  for (;;) {
    const last = items.at(-1);
    const after = last === undefined ? {} : { after: nameOf(last) };
    const page = await readPage(after, Math.min(limits.blobPageItems, countMax - items.length));
    items.push(...page.items);
    if (!page.isTruncated || page.items.length === 0 || items.length >= countMax) {
      return { items, isTruncated: page.isTruncated };
    }
  }
}

async function tagsByHash({ tags }: BlobClient): Promise<TagsByHash | undefined> {
  const byHash = new Map<string, string[]>();
  try {
    const readPage = (after: { readonly after?: string }, limit: number) => tags.list({ ...after, limit });
    const { items } = await readList<BlobTag>(readPage, ({ name }) => name, Number.POSITIVE_INFINITY);
    // The tag that is named by the hash is left out, because the row has the hash already.
    for (const { name, hash } of items) if (name !== hash) byHash.set(hash, [...(byHash.get(hash) ?? []), name]);
  } catch (error) {
    // The ticket may not allow reading the keys that store the tags. The blobs are then listed without tags.
    if (!AspenError.isCode(error, "forbidden")) throw error;
    return undefined;
  }
  return byHash;
}

function listReport({ items: blobs, isTruncated }: BlobList<StoredBlob>, tags: TagsByHash): Report {
  const lines = blobs.map(({ hash, byteLength, keyCount, state }) => {
    return { hash, byteLength, keyCount, state, tags: tags.get(hash) ?? [] };
  });
  return {
    json: { blobs: lines, isTruncated },
    jsonLines: lines,
    table: (view) =>
      itemTable(lines, view, {
        HASH: ({ hash }) => hash,
        SIZE: right(({ byteLength }) => formatBytes(byteLength)),
        KEYS: right(({ keyCount }) => formatCount(keyCount)),
        HERE: ({ state }) => state,
        TAGS: (line) => line.tags.map(printable).join(", "),
      }),
    raw: () => lines.map(({ hash }) => `${hash}\n`).join(""),
  };
}
