import { nodeLimits } from "@aspenjs/ports/internal";

/** Limits of rows and of the values that are stored in them. */
export const limits = {
  /** By default a row may have one cell for each 96 bytes of its maximum length. Lists count as cells. */
  rowBytesPerCell: 96,
  /** Any row may have this many cells: enough for two full sets of members with all their addresses. */
  rowCellsMin: 10_240,
  /** A text or a byte string counts as four cells, because it has its own memory. */
  cellsPerBuffer: 4,
  /** The deepest nesting of lists. It is more than any schema needs, and far less than the stack allows. */
  rowDepthMax: 32,
  /** `encodeRowPieces` does not copy byte strings of at least this size. */
  pieceBytesMin: 65_536,
  peerIdBytesMax: 256,
  /** A joint membership may have twice the maximum number of members. */
  membershipNodesMax: 2 * nodeLimits.peersMax,
  /** The largest command, with room for the heads of its encoding. */
  commandBytesMax: nodeLimits.commandBytesMax + 131_072,
} as const;
