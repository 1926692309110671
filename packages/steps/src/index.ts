/** The durable steps and sleeps of a job. Applications use them through the workers of `@aspenjs/queue`. */
export type { Backoff } from "./backoff.ts";
