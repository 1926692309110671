/**
 * The code in each row of the guide's table "From BullMQ": first BullMQ's, then Aspen's. The scenarios run these texts,
 * and `guide.test.ts` checks that they are those of the guide.
 */
export const ROWS = {
  queue: [
    'new Queue("mail")',
    'aspen.queue("mail", { attempts: 1, backoff: { delayMs: 0 }, keep: { completed: { count: Number.MAX_SAFE_INTEGER } } })',
  ],
  worker: [
    'new Worker("mail", (job) => run(job), { concurrency })',
    "queue.work((job, context) => run(job, context), { concurrency, ttlMs: 30_000 })",
  ],
  add: ["queue.add(name, data, options)", "queue.add({ name, data }, options)"],
  addBulk: [
    "queue.addBulk(jobs.map((job, index) => ({ ...job, opts: options[index] })))",
    "queue.addMany(jobs, (job, index) => options[index])",
  ],
  jobId: ["{ jobId }", "{ id: jobId, once: true }"],
  removedJobId: ["{ jobId, removeOnComplete: true, removeOnFail: true }", "{ id: jobId }"],
  delay: ["{ delay }", "{ delayMs: delay }"],
  priority: ["{ priority }", "{ priority: -priority }"],
  attempts: ["{ attempts }", "{ attempts }"],
  fixedBackoff: ['{ backoff: { type: "fixed", delay } }', "{ backoff: { delayMs: delay, delayMsMax: delay } }"],
  exponentialBackoff: [
    '{ backoff: { type: "exponential", delay } }',
    "{ backoff: { delayMs: delay, delayMsMax: 10 * 365 * 86_400_000 } }",
  ],
  deduplication: ["{ deduplication: { id } }", "{ id }"],
  keepLastIfActive: ["{ deduplication: { id, keepLastIfActive: true } }", '{ id, replace: "next" }'],
  debounce: [
    "{ deduplication: { id, ttl, extend: true, replace: true }, delay: ttl }",
    '{ id, replace: "next", delayMs: ttl }',
  ],
  throttle: [
    "queue.add(name, data, { deduplication: { id, ttl } })",
    'aspen.transact(async (tx) => { if (await tx.get(key)) return; tx.put(key, "1", { ttlMs: ttl }); tx.enqueue(queue, { name, data }); })',
  ],
  defaultJobOptions: ["{ defaultJobOptions: { attempts } }", "{ attempts }"],
  removeAllOnComplete: ["{ defaultJobOptions: { removeOnComplete: true } }", "{ keep: {} }"],
  removeOnComplete: [
    "{ defaultJobOptions: { removeOnComplete: { age, count } } }",
    "{ keep: { completed: { ageMs: age * 1_000, count } } }",
  ],
  removeOnFail: [
    "{ defaultJobOptions: { removeOnFail: { age, count } } }",
    "{ keep: { completed, dead: { ageMs: age * 1_000, count } } }",
  ],
  limiter: ["{ limiter: { max, duration } }", "{ rateLimit: { limit: max, perMs: duration, burst: max } }"],
  lockDuration: ["{ lockDuration }", "{ ttlMs: lockDuration }"],
  onCompleted: [
    'worker.on("completed", (job, result) => log(job.id, result))',
    "{ onComplete: (info) => log(info.id, info.result) }",
  ],
  onFailed: [
    'worker.on("failed", (job, error) => log(job.id, error))',
    "{ onFail: (info, error) => log(info.id, error) }",
  ],
  id: ["job.id", "context.id"],
  attemptsMade: ["job.attemptsMade", "context.attempt - 1"],
  updateProgress: ["job.updateProgress(value)", "context.progress(value)"],
  unrecoverable: ["throw new UnrecoverableError(message)", "context.fail(new Error(message))"],
  moveToDelayed: [
    "await job.moveToDelayed(timestamp, job.token); throw new DelayedError()",
    "context.snooze(new Date(timestamp))",
  ],
  getJob: ["queue.getJob(id)", "queue.get(id)"],
  getJobs: [
    "queue.getJobs(state, 0, limit - 1, true)",
    '(await queue.list(state === "failed" ? "dead" : state, { limit })).jobs',
  ],
  getWaitingCount: ["queue.getWaitingCount()", 'queue.count("waiting")'],
  waitUntilFinished: ["job.waitUntilFinished(events)", "queue.result(id)"],
  promote: ["job.promote()", "queue.wake(id)"],
  remove: ["job.remove()", "(await queue.remove(id)) || queue.dead.remove(id)"],
  retry: ["job.retry()", "queue.dead.retry(id)"],
  drain: ["queue.drain(true)", "queue.clear()"],
  pattern: [
    "queue.upsertJobScheduler(id, { pattern, tz }, { name, data })",
    "queue.schedule(id, { cron: pattern, timeZone: tz, overlap: false }, { name, data })",
  ],
  localPattern: [
    "queue.upsertJobScheduler(id, { pattern }, { name, data })",
    "queue.schedule(id, { cron: pattern, timeZone: Intl.DateTimeFormat().resolvedOptions().timeZone, overlap: false }, { name, data })",
  ],
  every: [
    "queue.upsertJobScheduler(id, { every }, { name, data })",
    "queue.schedule(id, { everyMs: every, overlap: false }, { name, data })",
  ],
  removeScheduler: ["queue.removeJobScheduler(id)", 'await queue.unschedule(id); await queue.remove("schedule:" + id)'],
  flow: [
    "flowProducer.add({ name, queueName, children })",
    "Promise.all(children.map((child) => context.step(child.name, () => run(child))))",
  ],
} as const;

export type Row = keyof typeof ROWS;
