/**
 * Returns the stored note only if it describes the restore from this origin. Release 0.7.0 wrote no note, so after a
 * restore by that release, the note is missing or describes an earlier restore.
 */
export function noteOfRestore<Note extends { readonly origin: string }>(
  note: Note | undefined,
  origin: string | undefined,
): Note | undefined {
  return note?.origin === origin ? note : undefined;
}
