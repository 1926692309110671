import { Ajv } from "ajv";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { anyValueOf } from "../../test/setting-arbitrary.ts";
import { configurationSchema } from "./config-schema.ts";
import { keyOf, PUBLIC_SETTING_NAMES } from "../settings/setting-name.ts";
import { parseConfigFile } from "../configuration/config-file.ts";
import { settingOf } from "../settings/settings.ts";

const validate = new Ajv({ strict: true, allowUnionTypes: true }).compile(configurationSchema());
const anything = fc.oneof(fc.integer(), fc.boolean(), fc.constantFrom("", "off", "info"), fc.constant([]));

test.each(PUBLIC_SETTING_NAMES)("the schema accepts the same values of %s as the node", async (name) => {
  const setting = settingOf(name);
  const property = fc.property(fc.oneof(anyValueOf(setting), anything), (value) => {
    const pair = { [keyOf(name)]: value };
    const isTop = setting.section === "top";
    const text = `${isTop ? "" : `[${setting.section}]`}\n${keyOf(name)} = ${JSON.stringify(value)}`;
    const isAccepted = parseConfigFile("aspen.toml", text).errors.length === 0;
    expect(validate(isTop ? pair : { [setting.section]: pair })).toBe(isAccepted);
  });
  await fc.assert(property, { numRuns: 40 });
});

test("the schema rejects unknown settings and sections", () => {
  for (const file of [{ colour: 1 }, { raft: { colour: 1 } }, { secret: "a" }, { "heartbeat-ms": 5 }]) {
    expect(validate(file), JSON.stringify(file)).toBe(false);
  }
});
