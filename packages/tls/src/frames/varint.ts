export { ByteCursor, VARINT_MAX, VARINT_TRUNCATED, varintByteLength, writeVarint } from "@aspenjs/codec/internal";
