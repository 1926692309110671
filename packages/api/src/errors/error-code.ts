export type { ErrorCode } from "@aspenjs/runtime";
