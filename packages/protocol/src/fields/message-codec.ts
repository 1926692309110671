import type { Row, RowReader } from "@aspenjs/codec";

/** Writes and reads the fields of one kind of message. These fields follow the header cells that all kinds share. */
export interface MessageCodec<Message> {
  readonly cells: (message: Message) => Row;
  /** Stops after the last field; the caller checks that the row ends there. @throws DecodeError */
  readonly read: (row: RowReader) => Message;
}

/** The codec of a message that has no fields. */
export function emptyMessage<Message>(message: Message): MessageCodec<Message> {
  return { cells: () => [], read: () => message };
}
