import { AspenError } from "@aspenjs/runtime";
import type { Copy, Running } from "./copy.ts";
import type { Deployment } from "./deployment.ts";
import { documentOf } from "./service-load.ts";

/** Checks that every value that the cluster has acknowledged so far can be read. */
export async function expectValues(deployment: Deployment): Promise<void> {
  const unread = new Map([...deployment.load.values, ...deployment.load.replaced]);
  await deployment.use("large-values", async ({ client }) => {
    for (const [key, value] of unread) {
      deployment.expect("large-values", (await client.get(key)) === value, `${key} is lost`);
      unread.delete(key);
    }
  });
}

/** Checks that every document entry that was acknowledged so far reaches this instance of the service. */
export async function expectEntries(deployment: Deployment, copy: Copy): Promise<void> {
  const unread = new Map(deployment.load.entries);
  const read = async ({ client }: Running): Promise<void> => {
    for (const [key, value] of unread) {
      const entry = await client.documents.open(documentOf(key)).get(key);
      expectSoon(new TextDecoder().decode(entry?.value) === value, `${key} is missing`);
      unread.delete(key);
    }
  };
  await deployment.use("documents", read, copy);
}

/** Throws an `AspenError` if the condition does not hold yet, which makes `Deployment.use` repeat its work. */
export function expectSoon(holds: boolean, problem: string): void {
  if (!holds) throw new AspenError("unavailable", problem);
}
