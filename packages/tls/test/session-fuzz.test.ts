import { describe, test } from "vitest";
import { SESSION_PROPERTIES } from "./session-input.ts";

describe("a session does not throw, has bounded memory and ends without timers left, for", () => {
  test.each(Object.entries(SESSION_PROPERTIES))("%s", (_name, check) => check({ seed: 1, numRuns: 100 }));
});
