/** Opens an empty directory, which restores the latest backup, and prints one line when it is ready. */
import { open } from "@aspenjs/embedded";

const [directory = "", to = ""] = process.argv.slice(2);
await open({ directory, backups: { to, restore: "latest" } });
console.log("{}");
setInterval(() => {}, 1_000);
