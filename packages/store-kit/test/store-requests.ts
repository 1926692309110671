const textEncoder = new TextEncoder();

export const everything = { kind: "prefix", prefix: "" } as const;

export const bytes = (text: string): Uint8Array => textEncoder.encode(text);

export const set = (key: string, value = key) => ({ kind: "set", key, value: bytes(value) }) as const;
