/**
 * Replaces the cluster secret while the cluster works. An administrator starts and finishes a rotation. In between, the
 * leader sends both secrets to every member that does not hold them. Afterwards each node removes the retired one.
 *
 * The replicated state holds only names (`SecretRotation` in `protocol`). The secrets themselves go from the leader to
 * each member over an encrypted connection on which both have proved a valid secret.
 *
 * Invariants
 * KS3  The next secret is not used before every member has it on its disk, or a quorum if an administrator insists. The
 *      current secret is retired under the same condition.
 * KS4  A step names the secret to be replaced. If it is repeated, by a retry or by a second administrator, it happens
 *      once.
 *
 * A node has a timer only while a rotation is open.
 */
import { memberIds, type Membership, type NodeId, type NodeRecord } from "@aspenjs/ports";
import { ClusterSecret, type OpenRotation, type SecretRotationStatus } from "@aspenjs/protocol";
import type { RotateSecretRequest } from "@aspenjs/protocol/internal";
import { AspenError, type CancelTimer, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { SerialQueue } from "@aspenjs/runtime/internal";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import type { Keyring } from "../../core/secrets/keyring.ts";
import {
  isQuorum,
  withCurrentRetired,
  withHolders,
  withOffer,
  withSharing,
} from "../../core/secrets/rotation-steps.ts";
import { limits } from "../../limits.ts";

export interface SecretRotatorDeps {
  readonly keyring: Keyring;
  readonly state: Pick<ConsensusGateway, "freshen">;
  readonly directory: { readonly membership: Membership };
  readonly nodeId: NodeId;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly isLeading: () => boolean;
  /** Sends secrets to another member. @returns whether it holds them now @throws AspenError */
  readonly sendSecrets: (member: NodeRecord, secrets: readonly ClusterSecret[]) => Promise<boolean>;
  /** Called when a secret was retired, so that the peers that were admitted with it prove another one. */
  readonly onRetired: () => void;
}

export class SecretRotator {
  readonly #deps: SecretRotatorDeps;
  #cancel: CancelTimer | undefined;
  #isStopped = false;
  /**
   * Runs the offers of a new secret one at a time. A second offer waits until the first secret is on the disk, and then
   * finds that it is not needed.
   */
  readonly #offers = new SerialQueue();

  constructor(deps: SecretRotatorDeps) {
    this.#deps = deps;
    deps.keyring.onRotationChanged(() => this.#continueLater());
  }

  /** Continues an open rotation: one from before this node started, or one that an earlier leader began. */
  resume(): void {
    this.#deps.keyring.refresh();
    this.#continueLater();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
  }

  /** Takes secrets that the leader sends. @returns whether this node holds them now */
  hold(secrets: readonly ClusterSecret[]): Promise<boolean> {
    return this.#deps.keyring.hold(secrets);
  }

  /**
   * Carries out an administrator's step, if the request names a secret.
   * @param ticketSecret name of the secret that signed the administrator's ticket
   * @throws AspenError `conflict`: the step is not possible now; `not_leader`
   */
  async serve({ step, secretName }: RotateSecretRequest, ticketSecret: string): Promise<SecretRotationStatus> {
    const { state, keyring } = this.#deps;
    await state.freshen("linearizable");
    keyring.refresh();
    if (secretName !== undefined) {
      if (step === "begin") await this.#begin(secretName);
      else if (step === "beginAnyway") await this.#share(secretName);
      else await this.#finish(secretName, ticketSecret, step === "finishAnyway");
    }
    return this.#status();
  }

  #begin(replaced: string): Promise<void> {
    return this.#offers.run(() => this.#offer(replaced));
  }

  /**
   * Generates a new secret and offers it to the members. Its name is written to the replicated state first, because a
   * node stores only secrets that the state names (KS1). If the node crashes in between, the secret is lost, and the
   * next leader offers another one.
   */
  async #offer(replaced: string): Promise<void> {
    const { keyring, random, logger } = this.#deps;
    const secret = ClusterSecret.generate(random);
    const isOffered = await keyring.updateRotation((present) => {
      const isLost = present.phase === "offered" && keyring.find(present.next) === undefined;
      const isDue = present.current === replaced && (present.phase === "settled" || isLost);
      return isDue ? withOffer(present, secret.name()) : undefined;
    });
    if (!isOffered) return;
    await keyring.hold([secret]);
    logger.log("info", "a new cluster secret is offered to all members", { secret: secret.name() });
  }

  /** Uses the next secret from now on, although some members do not hold it yet. */
  async #share(replaced: string): Promise<void> {
    await this.#deps.keyring.updateRotation((present) => {
      if (present.phase !== "offered" || present.current !== replaced) return undefined;
      this.#assertHeld(present, true);
      return withSharing(present);
    });
  }

  async #finish(retired: string, ticketSecret: string, isForced: boolean): Promise<void> {
    const { keyring, logger } = this.#deps;
    const isRetired = await keyring.updateRotation((present) => {
      if (present.retired.includes(retired)) return undefined;
      if (present.phase === "settled" || present.current !== retired) {
        throw new AspenError("conflict", "there is no secret to replace this one; begin a rotation first");
      }
      this.#assertHeld(present, isForced && present.phase === "shared");
      if (ticketSecret === retired) {
        throw new AspenError(
          "conflict",
          "this call's ticket was signed with that secret; issue a new ticket and use it",
        );
      }
      return withCurrentRetired(present);
    });
    if (isRetired) logger.log("info", "a cluster secret was retired", { secret: retired, isForced });
  }

  /**
   * Throws unless all members hold the new secret.
   * @param isForced a majority of the voters is enough
   * @throws AspenError `conflict`
   */
  #assertHeld({ holders }: OpenRotation, isForced: boolean): void {
    const { membership } = this.#deps.directory;
    const missing = memberIds(membership).filter((nodeId) => !holders.includes(nodeId));
    if (missing.length === 0 || (isForced && isQuorum(membership, holders))) return;
    const nodes = missing.length === 1 ? `node ${missing.join()} does` : `nodes ${missing.join(", ")} do`;
    const consequence = isForced ? ", and without them there is no quorum" : "";
    throw new AspenError("conflict", `${nodes} not hold the next secret yet${consequence}`, {
      details: { missing: missing.join(", ") },
    });
  }

  #status(): SecretRotationStatus {
    const { keyring, directory } = this.#deps;
    const { rotation } = keyring;
    if (rotation.phase === "settled") return { rotation, missing: [] };
    const missing = memberIds(directory.membership).filter((nodeId) => !rotation.holders.includes(nodeId));
    return { rotation, missing };
  }

  #continueLater(): void {
    const { keyring, clock } = this.#deps;
    if (this.#isStopped || this.#cancel !== undefined || !keyring.isRotating) return;
    this.#cancel = clock.setTimer(limits.rotationPollMs, () => {
      void this.#continue().finally(() => {
        this.#cancel = undefined;
        this.#continueLater();
      });
    });
  }

  async #continue(): Promise<void> {
    const { keyring, logger, isLeading, onRetired } = this.#deps;
    try {
      if (await keyring.dropRetired()) {
        logger.log("info", "the retired cluster secret was removed from this node");
        onRetired();
      }
      if (!isLeading()) return;
      const { rotation } = keyring;
      const isLost = rotation.phase === "offered" && keyring.find(rotation.next) === undefined;
      if (isLost) await this.#begin(rotation.current);
      else if (rotation.phase !== "settled") await this.#distribute(rotation);
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      logger.log("warn", "replacing the cluster secret makes no progress, and is tried again", {
        reason: error.message,
      });
    }
  }

  /** Sends both secrets to the members that lack them, and records which ones hold them now. */
  async #distribute(rotation: OpenRotation): Promise<void> {
    const { keyring, directory } = this.#deps;
    const secrets = [rotation.current, rotation.next].flatMap((name) => keyring.find(name)?.secret ?? []);
    const missing = directory.membership.nodes.filter(({ nodeId }) => !rotation.holders.includes(nodeId));
    if (missing.length === 0 && rotation.phase === "shared") return;
    const outcomes = await Promise.all(missing.map((member) => this.#isHolding(member, secrets)));
    const holding = missing.map(({ nodeId }) => nodeId).filter((_nodeId, position) => outcomes[position]);
    if (holding.length === 0 && missing.length > 0) return;
    await keyring.updateRotation((present) => {
      if (present.phase === "settled" || present.next !== rotation.next) return undefined;
      return withHolders(present, holding, memberIds(directory.membership));
    });
  }

  async #isHolding(member: NodeRecord, secrets: readonly ClusterSecret[]): Promise<boolean> {
    const { keyring, nodeId, logger, sendSecrets } = this.#deps;
    try {
      return member.nodeId === nodeId ? await keyring.hold(secrets) : await sendSecrets(member, secrets);
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      // The member is unreachable, or has not admitted this node yet. The next round asks again.
      const fields = { nodeId: member.nodeId, reason: error.message };
      logger.log("debug", "a member does not hold the next secret yet", fields);
      return false;
    }
  }
}
