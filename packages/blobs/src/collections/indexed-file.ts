/** The metadata of one file in a stored directory. */
export interface IndexedFile {
  /** A relative path, with `/` between its parts. */
  readonly name: string;
  readonly byteLength: number;
  readonly isExecutable: boolean;
}
