/** A NestJS application that prints what happens to it. Its arguments are its kind, and the options of `forRoot` as JSON. */
import { setTimeout } from "node:timers/promises";
import { NestFactory } from "@nestjs/core";
import { ASPEN_CLIENT, AspenModule } from "../../src/nestjs/index.ts";
import { moduleOf, processorOf } from "../nestjs-parts.ts";

const [kind, options] = process.argv.slice(2);
const print = (line) => process.stdout.write(`${line}\n`);
const signalled = new Promise((resolve) => process.once("SIGTERM", resolve));
const serverCloses = Promise.withResolvers();

const database = {
  onApplicationBootstrap: () => kind === "failing provider" && Promise.reject(new Error("no database")),
  onModuleDestroy: () => print("database closed"),
  beforeApplicationShutdown: () => serverCloses.resolve(),
};
const processor = processorOf("mails", async (job) => {
  print(`${job} started`);
  // The time counts from the signal, so that the job outlasts it on a slow machine too.
  await signalled;
  await setTimeout(3_000);
  print(`${job} finished`);
});
const root = moduleOf({
  imports: [AspenModule.forRoot(JSON.parse(options))],
  providers: [
    { provide: "database", useValue: database },
    processor,
    ...(kind === "wrong processor" ? [processorOf("other")] : []),
  ],
});

try {
  const create = kind === "web" ? "create" : "createApplicationContext";
  const app = await NestFactory[create](root, { logger: false, abortOnError: false });
  app.enableShutdownHooks();
  if (kind === "web") await serve(app);
} catch (error) {
  print(error.message);
  process.exitCode = 3;
}

/** Serves a request that adds one job at once, and another while the server closes. */
async function serve(app) {
  const mails = app.get(ASPEN_CLIENT).queue("mails");
  app.use(async (_request, response) => {
    await mails.add("first");
    await serverCloses.promise;
    await setTimeout(100);
    await mails.add("second");
    response.set("connection", "close").end("added");
  });
  await app.listen(0, "127.0.0.1");
  print(await app.getUrl());
}
