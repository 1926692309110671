/** @ts-ignore The types of a page need not include those of Node.js. */
import type { KeyObject as NodeKeyObject } from "node:crypto";

/** A secret key that does not show its bytes in a log. Outside Node.js it has no methods, and only Aspen can use it. */
export type KeyObject = NodeKeyObject;
