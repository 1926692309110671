/**
 * Documents on the disk.
 * @packageDocumentation
 */
export { examineDocument } from "./examine-document.ts";
export { openDocument } from "./open-document.ts";
export { SqliteStore } from "./sqlite-store.ts";

export type { DocumentExamination, ExamineDocumentOptions } from "./examine-document.ts";
export type { SqliteDocumentOptions } from "./open-document.ts";
