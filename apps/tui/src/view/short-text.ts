/**
 * Formats quantities in a few characters, for columns and headings. They are rounded coarsely, so they rarely change.
 */
const BYTE_UNITS = ["B", "K", "M", "G", "T"];
const COUNT_UNITS = ["", "k", "M", "G"];

/** Formats a size in binary units, as in `81G`. */
export function shortBytes(byteLength: number): string {
  return inUnits(byteLength, 1_024, BYTE_UNITS);
}

/** Formats a count, as in `950`, `1.2k` or `35M`. */
export function shortCount(count: number): string {
  return inUnits(count, 1_000, COUNT_UNITS);
}

function inUnits(value: number, step: number, units: readonly string[]): string {
  let scaled = value;
  let unit = 0;
  while (scaled >= step && unit < units.length - 1) {
    scaled /= step;
    unit += 1;
  }
  return `${scaled < 10 && unit > 0 ? scaled.toFixed(1) : Math.round(scaled)}${units[unit] ?? ""}`;
}

/** Formats an age in its largest unit, as in `<1s`, `12s`, `3m`, `5h` or `9d`. */
export function shortAge(ageMs: number): string {
  const seconds = Math.floor(ageMs / 1_000);
  if (seconds < 1) return "<1s";
  if (seconds < 60) return `${seconds}s`;
  if (seconds < 3_600) return `${Math.floor(seconds / 60)}m`;
  if (seconds < 86_400) return `${Math.floor(seconds / 3_600)}h`;
  return `${Math.floor(seconds / 86_400)}d`;
}

/** Formats a latency, as in `0.4 ms`, `12 ms` or `1.3 s`. */
export function shortLatency(durationMs: number): string {
  if (durationMs >= 1_000) return `${(durationMs / 1_000).toFixed(1)} s`;
  return `${durationMs < 10 ? durationMs.toFixed(1) : Math.round(durationMs)} ms`;
}

/** Returns the address by which a user knows a node best: its first TCP address, or else its first address. */
export function mainAddress(addresses: readonly string[]): string | undefined {
  const address = addresses.find((candidate) => candidate.includes("/tcp/")) ?? addresses[0];
  return address === undefined ? undefined : shortAddress(address);
}

/** Shortens a TCP multiaddr to the form `10.0.0.1:7600`. Any other address only loses its peer ID or its iroh token. */
function shortAddress(address: string): string {
  const [, host, port] = /^\/(?:ip4|ip6|dns|dns4|dns6)\/([^/]+)\/tcp\/(\d+)(?:\/p2p\/[^/]+)?$/.exec(address) ?? [];
  if (host === undefined) return address.replace(/(?<=\/iroh)\/token\/.*|\/p2p\/[^/]+$/, "");
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}
