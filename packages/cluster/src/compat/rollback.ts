/** Returns the format of the SQLite state. In a data directory of format 1, release 0.1.0 must be able to read it. */
export function stateFormatOf(dataVersion: number): 3 | 6 {
  return dataVersion === 1 ? 3 : 6;
}
