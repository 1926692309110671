import type { SharedDocument } from "@aspenjs/docs-crdt";
import { YjsProvider } from "@aspenjs/docs-crdt/yjs";
import { expect } from "vitest";
import { Doc } from "yjs";

/** Edits the text, and returns what it was before. */
async function visit(document: SharedDocument, addition: string): Promise<string> {
  const doc = new Doc();
  const provider = new YjsProvider(document, "story", doc);
  await provider.whenSynced;
  const text = doc.getText();
  const before = text.toJSON();
  text.insert(text.length, addition);
  await provider.compact();
  await provider.destroy();
  return before;
}

/** Releases from 0.4.0 on have stored "All trees" as a snapshot, and " grow" as an edit after it. */
export async function expectCompactedText(document: SharedDocument): Promise<void> {
  expect(document.list({ prefix: "story/" })).toHaveLength(2);
  expect(await visit(document, " tall")).toBe("All trees grow");
  expect(await visit(document, ".")).toBe("All trees grow tall");
  // The new snapshot replaces the entries of the release.
  expect(document.list({ prefix: "story/" })).toHaveLength(1);
}
