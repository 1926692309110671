import { defineTarget } from "@aspenjs/fuzz";
import { bytesOf } from "@aspenjs/fuzz/text-bytes";
import { AspenError } from "@aspenjs/runtime";
import { parseAllowedOrigins } from "../../src/origins/allowed-origins.ts";

const SEEDS = ["https://app.example.org", "https://*.example.org/", "http://localhost:*", "http://[::1]:65535", "none"];

/** The text is used as a pattern, and as the header of a request. */
export const target = defineTarget<string>({
  name: "transport/allowed-origins",
  decodes: "an allowed origin, and the Origin header",
  covers: ["parseAllowedOrigins"],
  frameBytesMax: 4_096,
  seeds: () => SEEDS.map(bytesOf),
  decode: (bytes) => {
    const text = new TextDecoder().decode(bytes);
    const isAllowed = parseAllowedOrigins(["https://app.example.org"])(text);
    if (isAllowed && new URL(text).origin !== "https://app.example.org") throw new Error("another origin is allowed");
    try {
      parseAllowedOrigins([text]);
      return { kind: "value", value: text };
    } catch (error) {
      if (AspenError.isCode(error, "invalid_request")) return { kind: "refused" };
      throw error;
    }
  },
  encode: { form: "normal", write: bytesOf },
  check: (text) => {
    if (text.trim() !== "*" && parseAllowedOrigins([text])("null")) throw new Error("the origin null is allowed");
  },
  canaries: [
    {
      name: "a host or port that is not checked",
      file: "packages/transport/src/origins/allowed-origins.ts",
      find: " || !URL.canParse(text)) return undefined;",
      replace: ") return undefined;",
    },
  ],
});
