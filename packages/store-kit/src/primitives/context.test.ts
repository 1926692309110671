import { SILENT_LOGGER } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { ClientEnvironment } from "../environment/client-environment.ts";
import { plainEnvironment, tellEnvironment } from "../environment/environment.ts";
import { setEnvironment } from "../pipeline/keyspace.ts";
import { Context } from "./context.ts";

const logger = { ...SILENT_LOGGER };
const environment = new ClientEnvironment({ ...plainEnvironment(), logger });
const bareStore = () => ({
  write: async (command, options) => tellEnvironment(environment, command, options),
  keepLeaseAlive() {},
});

test("a context has the logger of its client, and passes it on with its store", () => {
  const context = new Context(setEnvironment(bareStore(), environment));
  expect(context.logger).toBe(logger);
  expect(new Context(context.store).logger).toBe(logger);
});

test("a context on a user's wrapper is silent until a lease has shown it the client", async () => {
  const context = new Context(bareStore());
  expect(context.logger).toBe(SILENT_LOGGER);
  await context.store.write({ kind: "leaseGrant", ttlMs: 10_000 });
  expect(context.logger).toBe(logger);
});
