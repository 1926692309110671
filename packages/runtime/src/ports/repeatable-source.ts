/** A source that can be read from any byte on, so that an interrupted upload continues. `fileSource` makes one of a file. */
export interface RepeatableSource extends AsyncIterable<Uint8Array> {
  readFrom(start: number): AsyncIterable<Uint8Array>;
}
