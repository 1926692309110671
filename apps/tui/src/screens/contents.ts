/** The screens that Enter opens on a blob or a document: the content of the blob, and the values of the document. */
import type { DocumentValue } from "@aspenjs/kv";
import { formatBytes, printableValue } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { documentPrefixOf } from "../cluster/document-reach.ts";
import { limits } from "../limits.ts";
import type { Dialog } from "../state/dialog.ts";
import { toned } from "../view/line.ts";
import { shortBytes } from "../view/short-text.ts";
import type { TableColumn } from "../view/table.ts";
import { valuePage, type Page, type Row } from "./pages/page.ts";
import { readPagedRows } from "./pages/paged-rows.ts";
import { pagesScreen, rowBinding } from "./pages/pages-screen.ts";
import { DELETE_KEYS } from "./screen.ts";

const VALUE_COLUMNS: readonly TableColumn[] = [
  { heading: "KEY", widthMin: 20 },
  { heading: "SIZE", align: "right" },
  { heading: "VALUE", widthMin: 12 },
];
const CELL_COLUMNS_MAX = 200;

export const blobContentScreen = pagesScreen({
  name: "blob content",
  title: "Blobs",
  partOf: "blobs",
  start: (hash) => ({ page: blobPage(hash) }),
  opens: "end the typing of a filter",
});

export const documentValuesScreen = pagesScreen({
  name: "document values",
  title: "Docs",
  partOf: "documents",
  start: (name) => ({ page: documentPage(name) }),
  opens: "show the value on the whole screen",
  bindings: [
    rowBinding("delete", { keys: DELETE_KEYS, does: "delete the key of the document", hint: "delete" }, "select a key"),
  ],
});

function blobPage(hash: string): Page {
  return {
    title: `blob ${hash}`,
    isFixed: true,
    read: async ({ cluster, options }) => {
      const { blobs } = cluster.client;
      // The size is read first, because the node refuses a byte range that goes past the end of the blob.
      const isLarge = ((await blobs.status(hash, options))?.byteLength ?? 0) > limits.previewBytes;
      const content = await blobs.get(hash, isLarge ? { end: limits.previewBytes } : {}, options);
      const chunks: Uint8Array[] = [];
      for await (const chunk of content) chunks.push(chunk);
      const value = Buffer.concat(chunks);
      const isCut = value.byteLength < content.byteLength;
      const rest = isCut ? `, of which this is the start; "aspen blob get" reads all` : "";
      const head = [[toned("faint", formatBytes(content.byteLength) + rest)]];
      return { kind: "value", head, value: isCut ? withoutLastCharacter(value) : value };
    },
  };
}

/**
 * Drops the last UTF-8 character of a preview, because text that is cut inside a character would be shown as binary.
 */
function withoutLastCharacter(bytes: Uint8Array): Uint8Array {
  const start = bytes.findLastIndex((byte) => byte >> 6 !== 0b10);
  return bytes.subarray(0, Math.max(start, bytes.byteLength - 4));
}

function documentPage(name: string, after?: string): Page {
  return {
    title: `document ${name}`,
    read: async (request) => {
      const { cluster, options } = request;
      const prefix = documentPrefixOf(name, cluster.ticket);
      const paged = await readPagedRows(request, {
        after,
        read: async (start) => {
          const asked = { prefix, limit: limits.documentPageRows, ...(start === undefined ? {} : { after: start }) };
          const { values, isTruncated } = await cluster.client.documents.open(name).list(asked, options);
          return {
            rows: values.map((value) => valueRow(name, value)),
            next: isTruncated ? values.at(-1)?.key : undefined,
          };
        },
        pageAfter: (next) => documentPage(name, next),
      });
      const empty = prefix === "" ? "no values" : "no values that this ticket reaches";
      return { kind: "table", columns: VALUE_COLUMNS, ...paged, empty };
    },
  };
}

function valueRow(name: string, { key, value, byteLength }: DocumentValue): Row {
  return {
    id: `key ${key}`,
    text: key,
    cells: [key, shortBytes(byteLength), value === undefined ? "(large)" : printableValue(value, CELL_COLUMNS_MAX)],
    open: () => (value === undefined ? largeValuePage(name, key) : valuePage(key, value)),
    delete: () => deleteValueDialog(name, key),
  };
}

function largeValuePage(name: string, key: string): Page {
  return {
    title: key,
    isFixed: true,
    read: async ({ cluster, options }) => {
      const value = (await cluster.client.documents.open(name).get(key, options))?.value;
      if (value === undefined) throw new AspenError("not_found", "the key was deleted");
      return { kind: "value", value };
    },
  };
}

function deleteValueDialog(name: string, key: string): Dialog {
  return {
    title: "Delete a key of a document",
    review: () => ({ lines: [`Deletes ${key} from every copy of the document ${name}.`] }),
    act: async (_values, { cluster, options }) => {
      await cluster.client.documents.open(name).delete(key, options);
      return { kind: "done", text: "the key is deleted" };
    },
  };
}
