/** Usage: converge-histories FROM COUNT. Prints its progress, and ends with the first history that does not converge. */
import { convergeAfterHistory } from "../convergence.ts";

const [from = "1", count = "100"] = process.argv.slice(2);
const REPORTED = 5_000;
const start = process.cpuUsage();

for (let done = 1; done <= Number(count); done += 1) {
  await convergeAfterHistory(Number(from) + done - 1);
  if (done % REPORTED > 0 && done < Number(count)) continue;
  const { user, system } = process.cpuUsage(start);
  console.log(`${done} histories from ${from} on converge, in ${((user + system) / 1e6).toFixed(1)} s of CPU time`);
}
