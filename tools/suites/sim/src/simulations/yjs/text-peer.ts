import { DocumentSync, SharedDocument } from "@aspenjs/docs-crdt";
import { YjsProvider } from "@aspenjs/docs-crdt/yjs";
import { AspenError } from "@aspenjs/runtime";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { DocumentDisk, ignoreAspenErrors, type SimulatedClient, type World } from "@aspenjs/simulation/internal";
import { Doc } from "yjs";

/** The state that the peers of a run share. Each letter is typed only once, so that it identifies its edit. */
export interface TextRun {
  readonly world: World;
  readonly peers: TextPeer[];
  /**
   * The last edit of each letter. An edit that is still `typing` or `deleting` is not acknowledged, and may be lost.
   */
  readonly letters: Map<string, "typing" | "typed" | "deleting" | "deleted">;
  readonly count: (event: (typeof TEXT_EVENTS)[number]) => void;
}

export const TEXT_EVENTS = ["insertion", "deletion", "compaction", "offline visit", "power cut"] as const;
const VISITS = 4;
const STEPS = 12;
/** The most bytes that a peer pastes into the document, enough that a snapshot needs several messages. */
const PASTED_BYTES_MAX = 70_000;

/** A peer that repeatedly opens a shared text with a new ticket, edits and compacts it, and then loses its power. */
export class TextPeer {
  readonly #run: TextRun;
  readonly #client: SimulatedClient;
  readonly #random: SeededRandom;
  readonly #disk: DocumentDisk;
  readonly #newTicket: () => string;
  document: SharedDocument;
  /** The Yjs document that the peer opens after its last edits, only to read it. Until then it is `undefined`. */
  lastDoc: Doc | undefined;

  constructor(run: TextRun, name: string, newTicket: () => string) {
    this.#run = run;
    this.#client = run.world.addClient(name);
    this.#random = run.world.random.child(name);
    this.#disk = new DocumentDisk(this.#random, (delayMs) => this.#client.sleep(delayMs));
    this.#newTicket = newTicket;
    this.document = this.#open();
    this.#client.run(async () => {
      for (let visit = 0; visit < VISITS; visit += 1) await this.#visit();
      await this.#connect();
      this.lastDoc = (await this.openText()).doc;
    });
  }

  async openText(): Promise<{ doc: Doc; provider: YjsProvider }> {
    const doc = Object.assign(new Doc(), { clientID: this.#random.below(2 ** 31) });
    const onError = (error: unknown): void => {
      if (!AspenError.isCode(error, "unavailable")) this.#run.world.fail("texts", String(error));
    };
    const provider = new YjsProvider(this.document, "text", doc, { onError });
    await provider.whenSynced;
    return { doc, provider };
  }

  #open(): SharedDocument {
    const skewMs = this.#random.below(60_000);
    const wallMs = (): number => Math.floor(this.#run.world.time.nowUs / 1_000) + skewMs;
    return new SharedDocument(this.#disk.open(), { ticket: this.#newTicket(), wallMs, random: this.#random });
  }

  async #visit(): Promise<void> {
    const disconnect = this.#random.below(3) === 0 ? undefined : await this.#connect();
    if (disconnect === undefined) this.#run.count("offline visit");
    const { doc, provider } = await this.openText();
    for (let step = 0; step < STEPS; step += 1) {
      await this.#client.sleep(this.#random.below(150));
      await this.#step(doc, provider);
    }
    const interrupted = ignoreAspenErrors(() => this.#step(doc, provider));
    await this.#client.sleep(this.#random.below(15));
    this.#run.count("power cut");
    this.#disk.cutPower();
    await interrupted;
    await disconnect?.();
    await ignoreAspenErrors(() => provider.destroy());
    this.document = this.#open();
  }

  async #step(doc: Doc, provider: YjsProvider): Promise<void> {
    const { letters, count } = this.#run;
    const text = doc.getText();
    const [action, index] = [this.#random.below(10), this.#random.below(text.length + 1)];
    if (action < 2) {
      count("compaction");
      await provider.compact();
      return;
    }
    const isDeletion = action < 5 && index < text.length;
    const letter = isDeletion ? text.toJSON().charAt(index) : String.fromCodePoint(0x100 + letters.size);
    count(isDeletion ? "deletion" : "insertion");
    if (letters.get(letter) !== "deleted") letters.set(letter, isDeletion ? "deleting" : "typing");
    if (isDeletion) text.delete(index, 1);
    else text.insert(index, letter);
    if (this.#random.below(40) === 0) {
      doc.getMap("files").set("pasted", new Uint8Array(this.#random.below(PASTED_BYTES_MAX)));
    }
    await provider.flush();
    if (isDeletion) letters.set(letter, "deleted");
    else if (letters.get(letter) === "typing") letters.set(letter, "typed");
  }

  /** Connects to the other peers and synchronizes with them. Returns a function that disconnects. */
  async #connect(): Promise<() => Promise<void>> {
    const { world, peers } = this.#run;
    const { clock, random } = this.#client.process;
    const transport = this.#client.createEndpoint();
    const sync = new DocumentSync({ transport, clock, random });
    await transport.start();
    sync.add(this.document);
    const peerIds = peers.filter((peer) => peer !== this).map((peer) => peer.#client.peerId);
    transport.setDesiredPeers(peerIds.map((peerId) => ({ peerId, addresses: [world.network.addressOf(peerId)] })));
    return () => {
      sync.close();
      return transport.stop();
    };
  }
}
