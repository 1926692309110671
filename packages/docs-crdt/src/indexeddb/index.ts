/**
 * Documents in a browser, stored in IndexedDB and shared by all tabs.
 * @packageDocumentation
 */
export { deleteDocument, openDocument } from "./open-document.ts";

export type { IndexedDbDocumentOptions } from "./open-document.ts";
