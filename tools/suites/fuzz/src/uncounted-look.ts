/** A separate program: reads one input from standard input, examines it without coverage, and prints the findings. */
import { readFileSync } from "node:fs";
import { loadTarget, targetPlaces } from "./discovery.ts";
import { Examiner } from "./examiner.ts";

const [name] = process.argv.slice(2);
const place = targetPlaces().find((candidate) => candidate.name === name);
if (place === undefined) throw new Error(`no target is called ${name}`);
const examiner = new Examiner(await loadTarget(place));
console.log(JSON.stringify(examiner.examine([Uint8Array.from(readFileSync(0))]).map(({ kind }) => kind)));
