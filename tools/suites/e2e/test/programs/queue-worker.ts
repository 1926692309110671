/** Works on the queue `jobs` until it is killed. The effect of each job is to add 1 to a key of its own. */
import { connect, coordinate } from "@aspenjs/client/libp2p";

const client = await connect(process.argv[2], { deadlineMs: 60_000 });
const worker = coordinate(client.store, { ttlMs: 5_000 })
  .queue<number>("jobs")
  .work(
    async (job, { tx, attempt }) => {
      tx.add(`effects/${job}`, 1);
      if (attempt > 1) tx.add("repeated", 1);
      // Jobs take a few milliseconds, so that killing the worker is likely to interrupt some.
      await new Promise((resolve) => setTimeout(resolve, job % 10));
    },
    { concurrency: 16 },
  );
// Standard input closes when the test's process dies, and then this worker must not stay behind.
process.stdin.on("end", () => process.exit(1)).resume();
console.log("working");
await worker.closed;
