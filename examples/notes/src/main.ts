import { AspenError, syncDocument } from "aspen";
import type { SharedDocument } from "aspen/docs-crdt";
import { deleteDocument, openDocument } from "aspen/docs-crdt/indexeddb";
import { YjsProvider } from "aspen/docs-crdt/yjs";
import { Awareness } from "y-protocols/awareness";
import * as Y from "yjs";
import { find } from "./dom.ts";
import { showList } from "./list.ts";
import { keepPageOffline } from "./offline.ts";
import { showPeople } from "./people.ts";
import { showProblem, showSyncState } from "./status.ts";
import { bindText } from "./text.ts";

/** Aspen stores the ticket with the replica, and calls this on the first visit and whenever it needs a new one. */
async function fetchTicket(): Promise<string> {
  const response = await fetch("/api/ticket", { method: "POST" });
  if (!response.ok) throw new Error(`The server gave no ticket (status ${response.status}).`);
  return response.text();
}

async function openNotes(): Promise<SharedDocument> {
  const options = { name: "notes", ticket: fetchTicket };
  try {
    return await openDocument(options);
  } catch (error) {
    // The browser has evicted the replica. Aspen says so once, and the next call makes a new one.
    if (!AspenError.isCode(error, "not_found")) throw error;
    showProblem(error);
    return await openDocument(options);
  }
}

async function start(): Promise<void> {
  if (!isSecureContext) throw new Error("This page needs HTTPS or localhost to store the notes.");
  const notes = await openNotes();
  showSyncState(await syncDocument(notes));
  find("#reset", HTMLElement).onclick = () => {
    if (confirm("Discard the notes in this browser, with all changes that were not sent?")) {
      deleteDocument({ name: "notes" }).then(() => location.reload(), showProblem);
    }
  };
  showList(notes);

  const ydoc = new Y.Doc();
  const awareness = new Awareness(ydoc);
  const provider = new YjsProvider(notes, "text", ydoc, { awareness, onError: showProblem });
  await provider.whenSynced;
  const area = find("#text", HTMLTextAreaElement);
  bindText(area, ydoc.getText());
  showPeople(area, ydoc.getText(), awareness);
  find("main", HTMLElement).inert = false;
}

start().catch(showProblem);
keepPageOffline().catch((error: unknown) => console.warn("This page needs the server to load:", error));
