import { aText, invalidArgument, type ArgumentCheck } from "@aspenjs/runtime/internal";

const A_NAME = aText({ nonEmpty: true });

export const A_PATH: ArgumentCheck = (value, name) => {
  A_NAME(value, name);
  if ((value as string).includes("\0")) throw invalidArgument(name, "a path without U+0000", value);
};
