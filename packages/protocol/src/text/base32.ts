export { decodeBase32, encodeBase32 } from "@aspenjs/codec/internal";
