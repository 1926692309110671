import { wrongCall } from "@aspenjs/kv/internal";
import type { AspenError } from "@aspenjs/runtime";
import { equalBytes, isPromise } from "@aspenjs/runtime/internal";
import { sha256 } from "@aspenjs/runtime/internal/crypto";
import { Doc, encodeStateAsUpdate } from "yjs";
import { sessionOf } from "../snapshots/spans.ts";

/**
 * Builds the update for a document's initial content. It has the same bytes in every replica, so that Yjs applies it
 * only once. Its client id is derived from the content, because different edits with one id would corrupt the document
 * (DM9 of SPEC.md).
 */
export function initialUpdate(fill: (doc: Doc) => unknown): Uint8Array {
  if (fill.length === 0) throw refused("must write to the Y.Doc that it is given");
  const updateOf = (clientID: number): Uint8Array => {
    const doc = Object.assign(new Doc(), { clientID });
    if (isPromise(fill(doc))) throw refused("must not be async");
    return encodeStateAsUpdate(doc);
  };
  const probe = updateOf(0);
  const update = updateOf(sessionOf(sha256(probe)) % 2 ** 32);
  if (!equalBytes(probe, updateOf(0))) throw refused("must make the same edits in every call");
  return update;
}

function refused(problem: string): AspenError {
  return wrongCall(`initialContent ${problem}`, '{ initialContent: (doc) => doc.getText().insert(0, "Welcome") }');
}
