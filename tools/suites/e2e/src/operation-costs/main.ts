/** `pnpm tool costs` counts the costs of each operation, and rewrites the table in `operation-costs.md`. */
import { readFileSync, writeFileSync } from "node:fs";
import { withCosts } from "./cost-table.ts";
import { COSTS_PAGE, countCosts } from "./count-costs.ts";

const rows = await countCosts();
writeFileSync(COSTS_PAGE, withCosts(readFileSync(COSTS_PAGE, "utf8"), rows));
console.log(withCosts("|", rows));
