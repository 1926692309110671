// Earlier releases exported these names from `@aspenjs/api/fs`.
export { /** @deprecated Use `@aspenjs/runtime/fs`. */ fileSource } from "@aspenjs/runtime/fs";
export { /** @deprecated Internal. */ createFile } from "@aspenjs/runtime/internal/fs";
export { /** @deprecated Internal. */ decodeTextFile } from "@aspenjs/runtime/internal/fs";
export { /** @deprecated Internal. */ findChangedArgument } from "@aspenjs/runtime/internal/fs";
export { /** @deprecated Internal. */ findChangedVariable } from "@aspenjs/runtime/internal/fs";
export { /** @deprecated Internal. */ giveName } from "@aspenjs/runtime/internal/fs";
export { /** @deprecated Internal. */ isMissingFile } from "@aspenjs/runtime/internal/fs";
export { /** @deprecated Internal. */ makeDirectory } from "@aspenjs/runtime/internal/fs";
export { /** @deprecated Internal. */ PRIVATE_DIRECTORY_MODE } from "@aspenjs/runtime/internal/fs";
export { /** @deprecated Internal. */ PRIVATE_FILE_MODE } from "@aspenjs/runtime/internal/fs";
export { /** @deprecated Internal. */ replaceFile } from "@aspenjs/runtime/internal/fs";
export { /** @deprecated Internal. */ syncDirectory } from "@aspenjs/runtime/internal/fs";
export { /** @deprecated Internal. */ syncFile } from "@aspenjs/runtime/internal/fs";
export { /** @deprecated Internal. */ systemErrorCode } from "@aspenjs/runtime/internal/fs";
export { /** @deprecated Internal. */ workingDirectoryProblem } from "@aspenjs/runtime/internal/fs";
