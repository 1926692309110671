/// <reference lib="dom" />
import { viewPrefix, type SharedDocument } from "@aspenjs/docs-crdt";
import { deleteDocument, openDocument } from "@aspenjs/docs-crdt/indexeddb";
import { YjsProvider } from "@aspenjs/docs-crdt/yjs";
import { syncDocument } from "@aspenjs/embedded";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { Awareness } from "y-protocols/awareness";
import { Doc } from "yjs";

const random = new SeededRandom(1);
const doc = new Doc();
const awareness = new Awareness(doc);
const errors = new Set<unknown>();
let notes: SharedDocument;
let provider: YjsProvider;
let shownEntryCount = 0;

/** Opens the shared text for the user `name`. Without a ticket, the replica is not synchronized. */
export async function open(name: string, ticket?: string): Promise<void> {
  notes = await openDocument({ name: "notes", ...(ticket === undefined ? {} : { ticket }) });
  const onError = (error: unknown): void => void errors.add((error as { code?: string }).code ?? String(error));
  provider = new YjsProvider(notes, "text", doc, { awareness, onError });
  awareness.setLocalStateField("name", name);
  await provider.whenSynced;
  const { subscribe, getSnapshot } = viewPrefix(notes, "list/");
  subscribe(() => void (shownEntryCount = getSnapshot().size));
  if (ticket !== undefined) await syncDocument(notes);
}

export function type(text: string): void {
  doc.getText().insert(doc.getText().length, text);
  awareness.setLocalStateField("cursor", doc.getText().length);
}

/** Types the text during the `pagehide` event, when it is too late for a write to IndexedDB to finish. */
export function typeWhileLeaving(text: string): void {
  addEventListener("pagehide", () => type(text));
}

export async function typeMany(letter: string, count: number): Promise<void> {
  for (let index = 0; index < count; index += 1) {
    type(letter);
    if (index % 10 === 0) await provider.flush();
  }
  await provider.flush();
}

/** Inserts random text, so that the browser cannot compress it much when storing it. */
export function paste(length: number): void {
  type(Array.from({ length }, () => String.fromCodePoint(33 + random.below(90))).join(""));
}

export async function addToList(key: string): Promise<void> {
  await notes.put(`list/${key}`, "");
}

export function state() {
  const text = doc.getText().toJSON();
  const people = Array.from(awareness.getStates().values(), ({ name, cursor = 0 }) => `${name}@${cursor}`).toSorted();
  const rescuedCount = Object.keys(localStorage).filter((key) => key.startsWith("aspen-edits/")).length;
  const { hasUnsavedEdits } = provider;
  return { text, length: text.length, people, errors: [...errors], hasUnsavedEdits, rescuedCount, shownEntryCount };
}

export async function remove(): Promise<number> {
  await deleteDocument({ name: "notes" });
  return localStorage.length;
}
