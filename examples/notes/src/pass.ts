/** What the server gives a browser. */
export interface Pass {
  readonly documentId: string;
  readonly ticket: string;
  readonly expiresAtMs: number;
}
