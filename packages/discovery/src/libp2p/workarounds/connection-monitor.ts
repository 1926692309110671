/**
 * libp2p pings every connection periodically, and closes it if that fails. The DHT pings new peers too, and a connection
 * may have one ping at a time, so a healthy connection is closed when the two coincide. With this prefix the monitor asks
 * for a protocol that no node has, and takes the refusal as a sign of life. By default, a busy peer has 5 s to answer.
 */
export const CONNECTION_MONITOR = { protocolPrefix: "aspen-monitor", pingTimeout: { minTimeout: 30_000 } };
