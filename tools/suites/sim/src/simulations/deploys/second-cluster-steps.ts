import { MemorySecretStore } from "@aspenjs/cluster/internal";
import { Copy } from "./copy.ts";
import type { Deployment, Step } from "./deployment.ts";

const OTHER_NAME = "/dns/other/tcp/7600";
const NO_PROGRAM = { onWaiting: () => {}, onReady: () => {} };

/** A step in which empty instances find only each other, and found a second cluster with the same secret and id. */
export const SECOND_CLUSTER_STEPS: Readonly<Record<string, Step>> = {
  async "meet a second cluster"(deployment) {
    const { world, random, copies } = deployment;
    // Waits for pending DNS updates of earlier steps, which would erase the name that is set below.
    await deployment.pass(1_000);
    const strangers = [1, 2, 3].map(() => createStranger(deployment));
    const resolveTo = (all: readonly Copy[]): void =>
      void world.network.names.set(
        "other",
        all.map(({ host }) => `10.0.0.${host}`),
      );
    resolveTo(strangers);
    for (const stranger of strangers) stranger.open([OTHER_NAME], { voters: 3 });
    await deployment.until("liveness", () => strangers.find(({ running }) => !running)?.waitsFor);

    resolveTo([...strangers, ...copies]);
    await deployment.until("one-cluster", () => {
      const isTold = ({ warnings }: Copy): boolean => warnings.some((warning) => warning.includes("another cluster"));
      const untold = [...strangers, ...copies].find((copy) => !isTold(copy));
      return untold && `${untold.machine.name} is not told of the other cluster`;
    });

    const restarted = random.pick(strangers);
    await deployment.stop([restarted], "killed");
    restarted.open([OTHER_NAME], { voters: 3 });
    await deployment.until("one-cluster", () =>
      restarted.refusal ? undefined : "a copy opens next to another cluster",
    );
    const { code, message = "" } = restarted.refusal ?? {};
    deployment.expect("advice", code === "conflict" && /keep/i.test(message), `a copy with data is told: ${message}`);
    await deployment.stop(strangers, "killed");
  },
};

/** Creates an instance of the second cluster. It is not in `world.nodes`, so it is never taken for the real leader. */
function createStranger(deployment: Deployment): Copy {
  const host = deployment.newHost();
  const machine = deployment.world.createNode(20_000 + host, `stranger ${host}`);
  if (deployment.secret !== undefined) machine.storage.secrets = new MemorySecretStore(deployment.secret);
  return new Copy(deployment.world, machine, host, NO_PROGRAM);
}
