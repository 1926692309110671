import type { NodeInstance } from "../ports/node-instance.ts";

/** A secret key that does not show its bytes in a log. Outside Node.js it has no methods, and only Aspen can use it. */
export type KeyObject = NodeInstance<"KeyObject", { readonly type: "secret" }>;
