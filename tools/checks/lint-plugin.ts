/** The project's own lint rules. `.oxlintrc.json` lists the files to which each applies. */
import { noBareInvalidRequest, noReleaseNames, noUnknownRequestText } from "./lint-rules/compatibility.ts";
import { destructiveAdvice } from "./lint-rules/destructive-advice.ts";
import { noPlainRename } from "./lint-rules/no-plain-rename.ts";
import { noCommandAlias, sayInstance } from "./lint-rules/retired-names.ts";

export default {
  meta: { name: "aspen" },
  rules: {
    "destructive-advice": destructiveAdvice,
    "no-bare-invalid-request": noBareInvalidRequest,
    "no-command-alias": noCommandAlias,
    "no-plain-rename": noPlainRename,
    "no-release-names": noReleaseNames,
    "no-unknown-request-text": noUnknownRequestText,
    "say-instance": sayInstance,
  },
};
