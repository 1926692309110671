/** Connects to the given address as a client does, and prints how many modules of libp2p and its libraries that took. */
import { registerHooks } from "node:module";

let count = 0;
registerHooks({
  load: (url, context, nextLoad) => {
    if (/node_modules\/(libp2p|@libp2p|@multiformats)\//.test(url)) count += 1;
    return nextLoad(url, context);
  },
});

const { createClientTransport } = await import("../../src/client/index.ts");
const gate = { mayConnect: () => true, mayUse: () => true };
// The first dial also loads libp2p, which can take longer than the default `connectTimeoutMs` on a busy machine. A
// client then dials again. This program dials only once, so that dial gets the whole deadline.
const deadlineMs = 60_000;
const transport = await createClientTransport({ gate, limits: { connectTimeoutMs: deadlineMs } });
await transport.start();
await transport.connect(process.argv[2] ?? "", { deadlineMs });
await transport.stop();
console.log(count);
