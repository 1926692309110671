import { environmentOf } from "@aspenjs/store-kit/internal";
import { expect, test, vi } from "vitest";
import { connect, connectLazily, open, openLazily } from "../src/index.ts";
import { openForTest, scratchDirectory } from "./places.ts";

async function ticketOf(directory: string): Promise<string> {
  return (await openForTest({ directory, listen: "127.0.0.1:0" })).issueTicket({ access: "write" });
}

const FORMS = {
  open: (directory, logger) => open({ directory, logger }),
  openLazily: (directory, logger) => openLazily({ directory, logger }),
  "a guest of a shared directory": async (directory, logger) => {
    await openForTest({ directory, shared: true });
    return open({ directory, shared: true, logger });
  },
  connect: async (directory, logger) => connect({ ticket: await ticketOf(directory), logger }),
  connectLazily: async (directory, logger) => connectLazily({ ticket: await ticketOf(directory), logger }),
};

test.for(Object.entries(FORMS))("%s gives the user's logger to what is built on its stores", async ([, start]) => {
  const logger = { log: vi.fn<() => void>(), child: () => logger };
  await using client = await start(await scratchDirectory(), logger);
  const namespace = client.namespace("a");
  for (const [depth, store] of [client.store, namespace, namespace.namespace("b")].entries()) {
    environmentOf(store).logger.log("error", "a problem", { depth });
    expect(logger.log).toHaveBeenLastCalledWith("error", "a problem", { depth });
  }
});
