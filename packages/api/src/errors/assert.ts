export { assert, AssertionFailure, unreachable } from "@aspenjs/runtime";
