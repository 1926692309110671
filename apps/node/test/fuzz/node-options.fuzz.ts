import { defineTarget, throwing } from "@aspenjs/fuzz";
import { ByteSource } from "@aspenjs/fuzz/byte-source";
import { bytesOf } from "@aspenjs/fuzz/text-bytes";
import { AspenError } from "@aspenjs/runtime";
import { mergeSettings } from "../../src/configuration/configuration.ts";
import { readEnvironment, type Variables } from "../../src/configuration/environment.ts";
import { variableOf } from "../../src/settings/setting-name.ts";
import { LOG_LEVELS, SETTING_NAMES } from "../../src/settings/settings.ts";
import { nodeOptionsOf, type NodeOptions } from "../../src/node-options.ts";

const [firstName, ...otherNames] = SETTING_NAMES;
if (firstName === undefined) throw new Error("there are settings");

function variablesOf(bytes: Uint8Array): Variables {
  const source = new ByteSource(bytes);
  const given = source.list((items) => {
    const variable = variableOf(items.pick([firstName as (typeof SETTING_NAMES)[number], ...otherNames]));
    const text = items.pick([
      () => items.text(),
      () => String(items.number()),
      () => items.pick(["true", "false", "debug", "silent", "off"]),
      () => `/ip4/127.0.0.1/tcp/${items.number()}`,
    ])();
    return [variable, text] as const;
  });
  return Object.fromEntries(given);
}

export const target = defineTarget<NodeOptions>({
  name: "node/node-options",
  decodes: "settings in the environment",
  covers: [],
  frameBytesMax: 16_384,
  seeds: () => [
    Uint8Array.of(0),
    Uint8Array.of(2, 5, 1, 7, 8, 1, 50),
    Uint8Array.of(3, 0, 0, 1, 0x2f, 1, 3, 200, 7, 2, 0),
    Uint8Array.of(2, 6, 2, 2, 7, 2, 1),
    Uint8Array.of(1, 1, 0, 3, 0x61, 0x2c, 0x62),
  ],
  dictionary: ["1e3", "0x10", " 5", "", ",", "9007199254740992"].map((text) => {
    return Uint8Array.of(0, text.length, ...bytesOf(text));
  }),
  decode: throwing((bytes) => nodeOptionsOf(mergeSettings([readEnvironment(variablesOf(bytes))])), AspenError),
  check: ({ dataDirectory, nodeId, listen, logLevel, config }) => {
    if (dataDirectory === "") throw new Error("no data directory");
    if (nodeId !== undefined && !(Number.isSafeInteger(nodeId) && nodeId >= 1)) {
      throw new Error(`invalid node ID ${nodeId}`);
    }
    if (listen.includes("")) throw new Error("an empty address");
    if (!LOG_LEVELS.includes(logLevel)) throw new Error(`${logLevel} is not a log level`);
    for (const value of Object.values(config)) {
      if (typeof value !== "number") continue;
      if (!Number.isSafeInteger(value) || value < 0) throw new Error(`${value} is not a valid number`);
    }
  },
  canaries: [
    {
      name: "an empty path",
      file: "apps/node/src/settings/setting-value.ts",
      find: ' && value !== ""',
      replace: "",
    },
    {
      name: "an undocumented error for an address",
      file: "apps/node/src/node-options.ts",
      find: "    if (!(error instanceof AspenError)) throw error;\n",
      replace: '    if (error instanceof AspenError) throw new TypeError("address");\n',
    },
  ],
});
