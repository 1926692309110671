import { ADDING } from "./adding.ts";
import { MANAGING } from "./managing.ts";
import { RETRIES } from "./retries.ts";
import { SCHEDULERS } from "./schedulers.ts";
import { WORKERS } from "./workers.ts";

export const SCENARIOS = [...ADDING, ...RETRIES, ...WORKERS, ...MANAGING, ...SCHEDULERS];
