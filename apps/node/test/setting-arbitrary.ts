import * as fc from "fast-check";
import type { Setting, SettingValue } from "../src/settings/setting.ts";

const word = fc.string({ unit: "grapheme", minLength: 1, maxLength: 8 }).filter((text) => !/[\0,]/.test(text));

/** Any valid value that can be written both as text and in TOML. */
export function anyValueOf(setting: Setting): fc.Arbitrary<SettingValue> {
  switch (setting.kind) {
    case "number": {
      const number = fc.oneof(fc.integer({ min: setting.min, max: setting.max }), fc.constant(setting.min));
      return setting.default === "off" ? fc.oneof(number, fc.constant("off")) : number;
    }
    case "switch":
      return fc.boolean();
    case "choice":
      return fc.constantFrom(...setting.choices);
    case "addresses":
    case "names":
    case "origins":
      return fc.array(word, { minLength: 1, maxLength: 3 });
    case "path":
    case "word":
    case "secret":
      return word;
  }
}
