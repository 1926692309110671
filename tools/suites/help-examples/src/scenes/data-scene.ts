/**
 * The scene for examples that work with data: a cluster of `aspen up` with some keys, a second cluster in the folder
 * `other`, and the files that the examples name.
 */
import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Note, Scene } from "../scene.ts";
import { nodeFile, up } from "./clusters.ts";

const KEYS = { greeting: "hello", a: "1", b: "2", c: "3", "user/1": "Linn", counter: "41", config: "{}" };
const ETCD_DUMP = JSON.stringify({
  header: { revision: 2 },
  kvs: [{ key: btoa("etcd"), value: btoa("1"), create_revision: 2, mod_revision: 2, version: 1 }],
  count: 1,
});
/** The film is too large for a value in the log, and the photo too large for a value inside a document. */
const FILM_BYTES = 1_500_000;
const PHOTO_BYTES = 200_000;

const FILES = {
  "film.mkv": randomBytes(FILM_BYTES),
  "photo.jpg": randomBytes(PHOTO_BYTES),
  "photos/tree.jpg": "tree",
  "one.iso": "one",
  "two.iso": "two",
  "config.json": "{}",
  "transaction.txt": "\nput a 1\n\n",
  "users.jsonl": Object.entries(KEYS)
    .map(([key, value]) => `${JSON.stringify({ key, value })}\n`)
    .join(""),
  "dump.json": ETCD_DUMP,
  "people.csv": "email,name\nlinn@example.org,Linn\n",
  "report.sql": "SELECT count(*) FROM kv;\n",
};

/** Shell scripts that stand in for the third-party programs that examples call. */
const PROGRAMS = {
  etcdctl: `echo '${ETCD_DUMP}'`,
  pg_dump: "echo 'CREATE TABLE trees;'",
  psql: "grep 'CREATE TABLE trees;'",
  systemctl: 'echo "$@"',
};

const endless = (when: RegExp, prints: RegExp, poke?: string): Note => {
  return { when, prints, isEndless: true, ...(poke === undefined ? {} : { poke }) };
};

const KEY_NOTES: readonly Note[] = [
  // The example's revision is replaced by that of the key's last change, which is the third column of `kv get`.
  { when: /revision (41|17)/, replace: [[/revision \d+/, "revision $(aspen kv get config | awk 'END { print $3 }')"]] },
  { when: /kv get photo/, before: "aspen kv put photo < photo.jpg; cp photo.jpg sent", after: "cmp sent photo.jpg" },
  { when: /kv get film/, before: "aspen kv put film < film.mkv; mv film.mkv sent", after: "cmp sent film.mkv" },
  { when: /^aspen kv txn$/, input: FILES["transaction.txt"] },
  endless(/kv watch greeting/, /greeting/, "aspen kv put greeting again"),
  endless(/kv watch --prefix user/, /user\/1/, "aspen kv put user/1 Linn"),
  endless(/kv watch --all/, /greeting/),
  { when: /kv watch job\/7/, prints: /done/, poke: "aspen kv put job/7 done" },
  endless(/kv watch config\/app/, /^reload app/m, "aspen kv put config/app on"),
  { when: /^aspen sql$/, prints: /> /, keys: "SELECT 1;\r\u0004" },
  { when: /lease keep-alive 12$/, isEndless: true, prints: /12/ },
  { when: /lease keep-alive 12 --once/, before: "aspen lease grant 1h --id 12" },
  endless(/log tail(?! --from)/, /user\/1/, "aspen kv put user/1 Linn"),
  endless(/log tail --from/, /greeting/),
];

const BLOB_NOTES: readonly Note[] = [
  { when: /blob (get films\/1|fetch \S+) film/, before: "mv film.mkv sent", after: "cmp sent film.mkv" },
  { when: /blob get photos/, before: "mv photos sent-photos", after: "diff -r sent-photos photos" },
  { when: /blob tag/, before: "aspen blob add one.iso -o raw > hash" },
  { when: /blob rm/, before: "aspen blob tag films/1 $(cat hash)" },
  { when: /HASH/, replace: [["HASH", "$(cat hash)"]] },
  {
    when: /blob fetch/,
    before: "aspen blob add sent --tag films/1; aspen blob ticket films/1 -o raw > film.ticket",
  },
  { when: /blob fetch (TICKET|aspenclient…)/, replace: [[/TICKET|aspenclient…/, "$(cat film.ticket)"]] },
];

const DOCUMENT_NOTES: readonly Note[] = [
  { when: /doc join notes\.aspendoc/, before: "rm -rf notes.aspendoc*; aspen doc share notes -o raw > ticket" },
  { when: /doc create \.\/notes/, before: "rm -rf notes.aspendoc*" },
  { when: /doc join notes TICKET/, replace: [[/^/, "ASPEN_TICKET=$(cat other/ticket) "]] },
  { when: /doc join .*TICKET/, replace: [[/ TICKET/, " $(cat ticket)"]] },
  { when: /doc revoke/, before: "aspen doc share notes -o raw > linn.ticket" },
  { when: /doc revoke notes TICKET/, replace: [["TICKET", "$(cat linn.ticket)"]] },
  { when: /doc get notes photo/, before: "cp photo.jpg sent", after: "cmp sent photo.jpg" },
  endless(/doc watch notes/, /title/, "aspen doc set notes title $RANDOM"),
  { when: /doc sync .*--listen/, replace: [["7700", "$PORT"]] },
  endless(/doc sync .*--watch/, /\S/),
  {
    when: /peer-cluster add/,
    before: "cd other; aspen doc share shared --access read -o raw > shared.ticket",
    replace: [["TICKET", "$(cat other/shared.ticket)"]],
  },
  { when: /doc share shared/, before: "cd other; aspen kv put app/name Berlin; aspen doc create shared --export app/" },
];

const OPERATOR_NOTES: readonly Note[] = [
  { when: /^aspen[ -]tui/, prints: /leader/i, keys: "q" },
  { when: /queue show/, before: "aspen queue add emails hello --id welcome-ada --delay 1h", prints: /delayed/ },
  // No command defines a schedule, so its key is written directly.
  {
    when: /queue unschedule/,
    before: "aspen kv put coordination/queue/reports/schedules/nightly x",
    prints: /stopped/,
  },
  { when: /ticket --revoke/, replace: [[/\b[\da-f]{32}\b/, "$(aspen cluster ticket -o raw)"]] },
  // The new ticket is installed afterwards, because later examples need a ticket made with the new secret.
  { when: /--finish-after/, replace: [["10m", "100ms"]], after: "cat new.ticket > .aspen/ticket" },
  { when: /--finish --ticket-file/, after: "cat new.ticket > .aspen/ticket" },
  { when: /--serve 9464/, replace: [["9464", "$PORT"]], prints: /http:/, isEndless: true },
  // The example's deadline is extended, because a busy machine may need longer.
  { when: /--deadline 2s/, replace: [["2s", "20s"]] },
];

export const dataScene: Scene = {
  name: "data",
  takes: /./,
  async open(shell) {
    const write = (path: string, content: string | Buffer, mode: number): void => {
      mkdirSync(dirname(join(shell.directory, path)), { recursive: true });
      writeFileSync(join(shell.directory, path), content, { mode });
    };
    for (const [path, content] of Object.entries(FILES)) write(path, content, 0o644);
    for (const [name, line] of Object.entries(PROGRAMS)) write(`../bin/${name}`, `#!/bin/sh\n${line}\n`, 0o755);
    await Promise.all([up(shell, ""), up(shell, "--nodes 1 --data other/.aspen")]);
    await shell.run(`
      mkdir -p ~/.local/share/bash-completion/completions ~/.zfunc ~/.config/fish/completions
      cp other/.aspen/ticket other/; cp .aspen/cluster.secret .
      aspen kv import users.jsonl; aspen lease grant 1h --id 12`);
    const endpoints = [0, 1, 2].map((position) => {
      const { port } = nodeFile(shell, `.aspen/${position + 1}`);
      return [new RegExp(`(?<=--endpoint )[\\d.]+:760${position}\\b`), `127.0.0.1:${port}`] as const;
    });
    return [
      { when: /--endpoint/, replace: endpoints },
      ...KEY_NOTES,
      ...BLOB_NOTES,
      ...DOCUMENT_NOTES,
      ...OPERATOR_NOTES,
    ];
  },
};
