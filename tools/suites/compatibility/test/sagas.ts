/**
 * Sagas whose step "ship" has failed, as releases from 0.7.0 on store them. The release has run the handler below, and
 * `expectSagas` says how far each job came. Now every step succeeds.
 */
import { AspenError, type AspenClient, type JobContext } from "@aspenjs/embedded";
import { expect } from "vitest";

async function handle({ id, step }: JobContext, run: (name: string) => unknown): Promise<string> {
  const act = (name: string) => step(name, () => run(name));
  await act("charge");
  let outcome = "shipped";
  try {
    await act("ship");
  } catch (error) {
    await act("refund");
    if (id === "rethrown") throw error;
    outcome = `refunded: ${error instanceof Error ? error.message : "no error"}`;
  }
  await act("notify");
  return outcome;
}

export async function expectSagas(aspen: Pick<AspenClient, "queue">): Promise<void> {
  const queue = aspen.queue("sagas");
  const deadJobs = async () => Object.fromEntries((await queue.dead.list()).map(({ id, error }) => [id, error]));
  expect(await deadJobs()).toEqual({ kept: "no mail server", failed: "no address", rethrown: "no address" });
  const calls: Record<string, string[]> = {};
  const run = (id: string, name: string) => (calls[id] ??= []).push(name);
  const leftOut: unknown[] = [];
  await using _worker = queue.work((_, context) => handle(context, (name) => run(context.id, name)), {
    onError: (error) => void (AspenError.isCode(error, "conflict") && leftOut.push(error.details["leftOut"])),
  });
  const retry = (id: string) => queue.dead.retry(id).then(() => queue.result(id));

  // "ship" and then "notify" have thrown. One job was dead after that, and the other one in a backoff.
  expect(await retry("kept")).toBe("refunded: no address");
  await queue.wake("retrying");
  expect(await queue.result("retrying")).toBe("refunded: no address");
  expect([calls["kept"], calls["retrying"]]).toEqual([["notify"], ["notify"]]);

  // "ship" has called `fail`, and the process was killed during "refund".
  await expect(queue.result("refunding")).rejects.toMatchObject({ code: "conflict" });
  expect([calls["refunding"], (await deadJobs())["refunding"]]).toEqual([["refund", "notify"], "no address"]);
  expect(leftOut).toEqual([]);

  // "ship" has called `fail`, and the handler has ended. The release has deleted the failure of the job that rethrew it, so
  // only the refund in its journal keeps "ship" from running.
  await expect(retry("rethrown")).rejects.toMatchObject({ code: "conflict" });
  expect(leftOut).toEqual(['"refund"']);
  await expect(retry("failed")).rejects.toMatchObject({ code: "conflict" });
  expect([calls["rethrown"], calls["failed"]]).toEqual([undefined, undefined]);
}
