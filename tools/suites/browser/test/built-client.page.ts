import { connect, limits, type AspenError } from "@aspenjs/client/libp2p";

const refusal = ({ code, details }: AspenError) => ({ code, details });

/** Uses large values, and a queue with a schedule, whose code is loaded on demand. */
export async function tour(ticket: string, queueName: string) {
  const aspen = await connect(ticket, { deadlineMs: 60_000 });
  const large = "x".repeat(2 * limits.valueBytesMax);
  await aspen.put("large", large);
  const hasLargeValue = (await aspen.get("large")) === large;
  const longKey = await aspen.put("k".repeat(1_025), "").catch(refusal);

  const queue = aspen.queue<string>(queueName);
  const worked = Promise.withResolvers<string>();
  const worker = queue.work((job) => worked.resolve(job), { onError: worked.reject });
  const wrongCron = await queue.schedule("s", { cron: "61 * * * *" }, "").catch(refusal);
  await queue.schedule("s", { cron: "* * * * * *", timeZone: "Europe/Berlin" }, "scheduled");
  const job = await worked.promise;
  await worker.close();
  await aspen.close();
  return { hasLargeValue, longKey, wrongCron, job };
}
