import { defineTarget, throwing } from "@aspenjs/fuzz";
import { bytesOf, textOf } from "@aspenjs/fuzz/text-bytes";
import { AspenError } from "@aspenjs/runtime";
import { occurrencesOf } from "../../src/schedules/occurrences.ts";

/** A parsed expression is a function, so the value that the fuzzer compares is the accepted text. */
function acceptedText(bytes: Uint8Array): string {
  occurrencesOf({ cron: textOf(bytes), timeZone: "UTC" });
  return textOf(bytes);
}

export const target = defineTarget<string>({
  name: "queue/cron",
  decodes: "the cron expression of a schedule",
  covers: [],
  frameBytesMax: 1_024,
  seeds: () => ["*/5 * * * *", "0 30 9 1,15 jan-jun mon#2 2030", "0 0 L * ?", "0 0 15W * 5L", "@daily"].map(bytesOf),
  dictionary: [" *", "/", "-", ",", "#", "L", "W", "+", ":", "sun", "dec", "60"].map(bytesOf),
  decode: throwing(acceptedText, AspenError),
  encode: { form: "normal", write: bytesOf },
  check: (text) => {
    if (text.trim().split(/\s+/).length > 7) throw new Error(`${text} has a field that is ignored`);
    if (text.includes(":")) throw new Error(`${text} is taken for a date`);
  },
  canaries: [
    {
      name: "an error of the library reaches the caller",
      file: "packages/queue/src/schedules/cron-times.ts",
      find: "  assertExpression(cron);",
      replace: "",
    },
  ],
});
