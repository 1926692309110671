/** Limits of the metrics server. */
export const limits = {
  /** The most open connections. The server closes further ones. */
  connectionsMax: 32,
} as const;
