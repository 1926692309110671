/** The arguments of the functions that make views and read from any store. `view-methods.ts` has the methods of views. */
import { is, amount, flag, READ_FIELDS, request, requestSignature, SCAN_FIELDS, signature } from "@aspenjs/kv/internal";

/** This checks only the methods and not the type, because a codec may be a class with static methods. */
const codec = is.where("a codec, with encode and decode", (value) => {
  const { encode, decode } = (value ?? {}) as is.Fields;
  return typeof encode === "function" && typeof decode === "function";
});

/**
 * Accepts any object as a store, because a program's own store may have only the methods that it needs. Only a client
 * or typed view that is passed in place of its `.store` is refused.
 */
const store: is.Shape = (value) => {
  if (!is.isFields(value)) return is.mismatch("a store", value);
  return "store" in value && "update" in value && !("write" in value) ? " must be a store: pass its .store" : undefined;
};

/** This checks only the `~standard` member, because a schema may be a function, as in ArkType. */
const schema = is.where("a Standard Schema", (value) => {
  const standard = (value as { readonly "~standard"?: unknown } | null)?.["~standard"];
  return is.isFields(standard) && typeof standard["validate"] === "function";
});

export const VIEW_SIGNATURES = {
  withCodec: signature("withCodec(json())", { store, codec }),
  json: signature("json<User>() or json(schema)", { schema: is.optional(schema) }),
  store: signature("scanAll(client.store, request)", { store }),
  namespace: signature('namespace("users")', { name: is.string }),
  scanAll: requestSignature('scanAll({ range: { kind: "prefix", prefix: "a/" } }), or scan for a limit', {
    request: request({ ...SCAN_FIELDS, pageEntries: amount, atOneRevision: flag, mayOmitExpired: flag }),
  }),
  listNamespaces: requestSignature('listNamespaces(client.store, { within: "users" })', {
    request: is.optional(request({ ...READ_FIELDS, within: is.optional(is.string), counts: flag })),
  }),
};
