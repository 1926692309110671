import { defineTarget, throwing } from "@aspenjs/fuzz";
import { bytesOf, textOf } from "@aspenjs/fuzz/text-bytes";
import { AspenError } from "@aspenjs/runtime";
import { parseListenAddress } from "../../src/text/address.ts";

export const target = defineTarget<string>({
  name: "protocol/listen-address",
  decodes: "an address to listen on",
  covers: ["parseListenAddress"],
  frameBytesMax: 4_096,
  seeds: () => [":7600", "0", "localhost:1", "[::]:65535", "/ip4/0.0.0.0/tcp/7600/ws", ":99999"].map(bytesOf),
  dictionary: [":", "[", "]", "/tcp/", "00000", "65536"].map(bytesOf),
  decode: throwing((bytes) => parseListenAddress(textOf(bytes)), AspenError),
  encode: { form: "normal", write: bytesOf },
  check: (address) => {
    const port = /\/(?:tcp|udp)\/(\d+)/.exec(address)?.[1];
    if (!(Number(port) <= 65_535)) throw new Error(`${address} has no port`);
  },
  canaries: [
    {
      name: "ports above 65535",
      file: "packages/protocol/src/text/address.ts",
      find: " && Number(digits) <= PORT_MAX",
      replace: "",
    },
  ],
});
