import {
  limits as apiLimits,
  type CallOptions,
  type DocumentChange,
  type DocumentSettingsChange,
  type DocumentStatus,
  type DocumentSynchronization,
  type DocumentValue,
  type DocumentWrite,
  type KeyOrigin,
} from "@aspenjs/kv";
import { assertDocumentName, assertUserKey, wrongCall } from "@aspenjs/kv/internal";
import { protocolLimits } from "@aspenjs/protocol";
import type { DocumentPosition } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { throwIfAborted, utf8ByteLength } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import type { CallDriver } from "../sending/call-driver.ts";
import type {
  ClusterDocument,
  CreateClusterDocumentOptions,
  DocumentClient,
  DocumentList,
  DocumentListRequest,
  ListDocumentsOptions,
  ShareOptions,
} from "./document-client.ts";
import { DocumentOrder } from "./document-order.ts";

export class RemoteDocuments implements DocumentClient {
  readonly #driver: CallDriver;
  readonly #order: DocumentOrder;

  constructor(driver: CallDriver) {
    this.#driver = driver;
    this.#order = new DocumentOrder(driver);
  }

  open(name: string): ClusterDocument {
    assertDocumentName(name);
    return new RemoteDocument(this.#driver, this.#order, name);
  }

  async ensure(name: string, options?: CallOptions): Promise<ClusterDocument> {
    const document = this.open(name);
    await this.#driver.call({ kind: "ensureDocument", name }, options);
    return document;
  }

  async list({
    prefix = "",
    after = "",
    limit = Infinity,
    isWatched = false,
    ...options
  }: ListDocumentsOptions = {}): Promise<readonly DocumentStatus[]> {
    assertPrefixes([prefix, after]);
    if (limit < 1 || Math.floor(limit) !== limit) {
      throw new AspenError("invalid_request", "limit is a positive integer");
    }
    const documents: DocumentStatus[] = [];
    for (let hasMore = true; hasMore && documents.length < limit;) {
      const range = {
        prefix,
        after: documents.at(-1)?.name ?? after,
        limit: Math.min(limit - documents.length, protocolLimits.documentsMax),
      };
      const page = await this.#driver.call({ kind: "pageDocuments", ...range, isWatched }, options);
      documents.push(...page.documents);
      hasMore = page.isTruncated;
    }
    if (documents.length === 0) return documents;
    const heldBack = await heldBackByName(this.#driver, options);
    return documents.map((document) => ({ ...document, ...heldBack.get(document.name) }));
  }

  async create(name: string, options: CreateClusterDocumentOptions = {}): Promise<DocumentStatus> {
    assertDocumentName(name);
    const { ticket, deadlineMs: _deadline, signal: _signal, ...settings } = options;
    if (ticket !== undefined) assertTicketLength(ticket);
    return this.#driver.call({ kind: "createDocument", name, ticket, settings: checkedSettings(settings) }, options);
  }

  async change(name: string, settings: DocumentSettingsChange, options?: CallOptions): Promise<DocumentStatus> {
    assertDocumentName(name);
    return this.#driver.call({ kind: "changeDocument", name, settings: checkedSettings(settings) }, options);
  }

  async revokeTicket(name: string, ticket: string, options?: CallOptions): Promise<void> {
    assertDocumentName(name);
    assertTicketLength(ticket);
    await this.#driver.call({ kind: "revokeDocumentTicket", name, ticket: ticket.trim() }, options);
  }

  async remove(name: string, options?: CallOptions): Promise<void> {
    assertDocumentName(name);
    await this.#driver.call({ kind: "removeDocument", name }, options);
  }

  async originOf(key: string, options?: CallOptions): Promise<KeyOrigin | undefined> {
    assertUserKey(key);
    return this.#driver.call({ kind: "keyOrigin", key }, options);
  }
}

class RemoteDocument implements ClusterDocument {
  readonly name: string;
  readonly #driver: CallDriver;
  readonly #order: DocumentOrder;

  constructor(driver: CallDriver, order: DocumentOrder, name: string) {
    this.#order = order;
    this.#driver = driver;
    this.name = name;
  }

  async get(key: string, options?: CallOptions): Promise<DocumentValue | undefined> {
    assertUserKey(key);
    return this.#order.read({ kind: "readDocument", name: this.name, key }, options);
  }

  async put(key: string, value: string | Uint8Array, options?: CallOptions): Promise<void> {
    const bytes = typeof value === "string" ? new TextEncoder().encode(value) : value;
    await this.write([{ kind: "put", key, value: bytes }], options);
  }

  async delete(key: string, options?: CallOptions): Promise<void> {
    await this.write([{ kind: "delete", key }], options);
  }

  async write(changes: readonly DocumentWrite[], options?: CallOptions): Promise<void> {
    assertChanges(changes);
    await this.#order.write(this.name, changes, options);
  }

  async list(
    { prefix = "", after, limit = protocolLimits.documentChangesMax }: DocumentListRequest = {},
    options?: CallOptions,
  ): Promise<DocumentList> {
    assertPrefixes([prefix]);
    if (after !== undefined) assertUserKey(after);
    if (!Number.isInteger(limit) || limit < 1 || limit > protocolLimits.documentChangesMax) {
      const message = `a page has 1 to ${protocolLimits.documentChangesMax} values, not ${limit}`;
      throw new AspenError("invalid_request", message);
    }
    const request = { kind: "scanDocument", name: this.name, prefix, after, limit } as const;
    return this.#order.read(request, options);
  }

  async *changes(options: CallOptions = {}): AsyncGenerator<DocumentChange, void> {
    const { documentWaitMs: waitMs, documentPatienceMs: deadlineMs } = limits;
    const { signal } = options;
    const call = { deadlineMs, ...options, isBackground: true };
    let after: DocumentPosition | undefined;
    const { epoch } = this.#driver;
    for (;;) {
      throwIfAborted(signal);
      throwIfAborted(epoch);
      const request = { kind: "followDocument", name: this.name, after, waitMs } as const;
      const { changes, position } = await this.#driver.call(request, call);
      yield* changes;
      after = position;
    }
  }

  async createTicket({ grants = [{ access: "write", prefix: "" }], ttlMs, ...options }: ShareOptions = {}) {
    assertPrefixes(grants.map(({ prefix }) => prefix));
    const { documentGrantsMax, ticketTtlMsMax } = protocolLimits;
    if (grants.length < 1 || grants.length > documentGrantsMax) {
      throw new AspenError("invalid_request", `a ticket has 1 to ${documentGrantsMax} grants`);
    }
    if (ttlMs !== undefined && (!Number.isInteger(ttlMs) || ttlMs < 1 || ttlMs > ticketTtlMsMax)) {
      throw new AspenError("invalid_request", `the lifetime of a ticket is 1 to ${ticketTtlMsMax} ms`);
    }
    const request = { kind: "shareDocument", name: this.name, grants, ttlMs } as const;
    return this.#driver.call(request, options);
  }

  async synchronize(options?: CallOptions): Promise<DocumentSynchronization> {
    const request = { kind: "synchronizeDocument", name: this.name } as const;
    const peers = await this.#driver.call(request, options);
    return { ...peers, ...(await heldBackByName(this.#driver, options)).get(this.name) };
  }
}

async function heldBackByName(
  driver: CallDriver,
  options: CallOptions | undefined,
): Promise<ReadonlyMap<string, { readonly heldBack: readonly string[] }>> {
  const documents = await driver.call({ kind: "listHeldBack" }, options);
  return new Map(documents.map(({ name, reasons }) => [name, { heldBack: reasons }]));
}

function assertChanges(changes: readonly DocumentWrite[]): void {
  const { documentChangesMax } = protocolLimits;
  if (changes.length < 1 || changes.length > documentChangesMax) {
    throw new AspenError("invalid_request", `a write makes 1 to ${documentChangesMax} changes`);
  }
  let byteLength = 0;
  for (const change of changes) {
    if (change.kind === "deletePrefix") assertPrefixes([change.key]);
    else assertUserKey(change.key);
    if (change.kind === "deletePrefix" && change.key === "" && change.all !== true) {
      const example = 'document.write([{ kind: "deletePrefix", key: "", all: true }])';
      throw wrongCall("the empty prefix deletes every key, so it needs all: true", example);
    }
    if (change.kind !== "put") continue;
    byteLength += change.value.byteLength;
    if (change.value.byteLength <= apiLimits.valueBytesMax) continue;
    const details = { size: change.value.byteLength, max: apiLimits.valueBytesMax };
    const message = `a value of a document has at most ${apiLimits.valueBytesMax} bytes; store larger ones as blobs`;
    throw new AspenError("value_too_large", message, { details });
  }
  if (byteLength <= apiLimits.commandBytesMax / 2) return;
  throw new AspenError(
    "batch_too_large",
    `the values of one write have at most ${apiLimits.commandBytesMax / 2} bytes`,
  );
}

/** Returns the settings as nodes store them, where an import without a filter has an empty list of prefixes. */
function checkedSettings(settings: DocumentSettingsChange): DocumentSettingsChange {
  assertSettings(settings);
  if (settings.prefixes?.length === 0) {
    throw wrongCall(
      "prefixes is empty. To import all keys, name the empty prefix",
      'documents.change("name", { prefixes: [""] })',
    );
  }
  return settings.prefixes?.includes("") === true ? { ...settings, prefixes: [] } : settings;
}

function assertSettings({
  exportedPrefixes = [],
  prefixes = [],
  excludedPrefixes = [],
  priority,
}: DocumentSettingsChange) {
  for (const list of [exportedPrefixes, prefixes, excludedPrefixes]) {
    assertPrefixes(list);
    if (list.length <= protocolLimits.documentPrefixesMax) continue;
    throw new AspenError("invalid_request", `a document has at most ${protocolLimits.documentPrefixesMax} prefixes`);
  }
  const { documentPriorityMax } = protocolLimits;
  const isValid = Number.isInteger(priority) && Number(priority) >= 0 && Number(priority) <= documentPriorityMax;
  if (priority === undefined || isValid) return;
  throw new AspenError("invalid_request", `a priority is an integer from 0 to ${documentPriorityMax}`);
}

function assertPrefixes(prefixes: readonly string[]): void {
  for (const prefix of prefixes) if (prefix !== "") assertUserKey(prefix);
}

function assertTicketLength(ticket: string): void {
  if (ticket.isWellFormed() && utf8ByteLength(ticket) <= protocolLimits.documentTicketBytesMax) return;
  throw new AspenError("invalid_request", "this is not the ticket of a document");
}
