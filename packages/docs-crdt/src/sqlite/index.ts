/**
 * Documents on the disk.
 * @packageDocumentation
 */
export { repairDocument } from "./document-repair.ts";
export { examineDocument } from "./examine-document.ts";
export { openDocument } from "./open-document.ts";

export type { RepairDocumentOptions } from "./document-repair.ts";
export type { DocumentExamination, ExamineDocumentOptions } from "./examine-document.ts";
export type { SqliteDocumentOptions } from "./open-document.ts";
