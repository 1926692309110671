/** `aspen-node` on a machine whose wall clock is five seconds ahead. */
const { now } = Date;
Date.now = () => now() + 5_000;
await import(new URL("../../../../../apps/node/src/main.ts", import.meta.url).href);
