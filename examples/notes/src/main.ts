import { AspenError, syncDocument } from "aspen";
import type { SharedDocument } from "aspen/docs-crdt";
import { openDocument } from "aspen/docs-crdt/indexeddb";
import { YjsProvider } from "aspen/docs-crdt/yjs";
import { Awareness } from "y-protocols/awareness";
import * as Y from "yjs";
import { find } from "./dom.ts";
import { showList } from "./list.ts";
import { keepPageOffline } from "./offline.ts";
import type { Pass } from "./pass.ts";
import { showPeople } from "./people.ts";
import { showProblem, showSyncState } from "./status.ts";
import { bindText } from "./text.ts";
import { keepPassFresh, loadPass } from "./tickets.ts";

async function openNotes({ documentId, ticket }: Pass): Promise<SharedDocument> {
  const options = { name: `notes-${documentId}`, ticket };
  try {
    return await openDocument(options);
  } catch (error) {
    // The browser has evicted the copy. Aspen says so once, and the next call makes a new one.
    if (!AspenError.isCode(error, "not_found")) throw error;
    showProblem(error);
    return await openDocument(options);
  }
}

async function start(): Promise<void> {
  if (!isSecureContext) throw new Error("This page needs HTTPS or localhost to store the notes.");
  const pass = await loadPass();
  keepPassFresh(pass, () => location.reload());
  const notes = await openNotes(pass);
  showSyncState(await syncDocument(notes));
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
