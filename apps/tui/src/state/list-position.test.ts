import * as fc from "fast-check";
import { expect, test } from "vitest";
import { LIST_START, moveInList } from "./list-position.ts";

test("the selected row exists and is shown, wherever the user goes", async () => {
  const key = fc.constantFrom("up", "down", "pageup", "pagedown", "home", "end", "g", "G");
  await fc.assert(
    fc.property(
      fc.array(key),
      fc.integer({ min: 1, max: 30 }),
      fc.integer({ min: 1, max: 10 }),
      (keys, count, rows) => {
        const extent = { count, rows };
        let position = LIST_START;
        for (const press of keys) {
          position = moveInList(position, press, extent) ?? position;
          expect(position.selected).toBeGreaterThanOrEqual(position.top);
          expect(position.selected).toBeLessThan(Math.min(count, position.top + rows));
        }
      },
    ),
  );
});
