import { expect, test } from "vitest";
import { InterceptedMachine } from "./intercepted-machine.ts";

test.each(["appliedState", "damage", "fault", "latestSnapshot"])(
  "the wrapper always reports the current %s of the state machine",
  (name) => {
    const machine = {};
    const intercepted = new InterceptedMachine(machine, undefined);
    expect(intercepted[name]).toBeUndefined();
    machine[name] = "later";
    expect(intercepted[name]).toBe("later");
  },
);

test("a machine without sync is flushed instead", async () => {
  const flush = async () => "flushed";
  expect(await new InterceptedMachine({ flush }, undefined).sync()).toBe("flushed");
  expect(await new InterceptedMachine({ flush, sync: async () => "synced" }, undefined).sync()).toBe("synced");
});
