import type { ChildProcess } from "node:child_process";
import type { KeyObject as NodeKeyObject } from "node:crypto";
import type { KeyObject } from "../src/crypto/key-object.ts";
import type { NodeInstance } from "../src/ports/node-instance.ts";

type IsSame<Left, Right> = [Left, Right] extends [Right, Left] ? true : false;

// Releases have offered these types as those of Node.js.
export const isNodeKey: IsSame<KeyObject, NodeKeyObject> = true;
export const isNodeProcess: IsSame<NodeInstance<"ChildProcess", never>, ChildProcess> = true;

// @ts-expect-error a key is not `any`
export const key: KeyObject = { type: "secret" };
