/** ext4 file systems on loop devices, which can be shut down as a power cut does it. */
import { execFile, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, rename, truncate, writeFile } from "node:fs/promises";
import { promisify } from "node:util";
import { timeUntil } from "../bounded-wait.ts";

const run = promisify(execFile);
/** The images are sparse. */
const IMAGE_BYTES = 4 * 2 ** 30;
const UNMOUNT_MS_MAX = 30_000;

/** EXT4_IOC_SHUTDOWN without a flush of the journal, which Node.js cannot call. Loop devices have the major number 7. */
const SHUT_DOWN = `
my @mounts = map {
  open(my $mount, "<", $_) or die "$_: $!";
  (((stat $mount)[0] >> 8) & 0xfff) == 7 && (stat $mount)[0] != (stat "$_/..")[0] or die "$_ is not a loop mount";
  $mount
} @ARGV;
for my $mount (@mounts) { my $flags = pack("I", 2); ioctl($mount, 0x8004587d, $flags) or die "shutdown: $!" }`;

/** Why this machine cannot make such file systems; `undefined` if it can. */
export function loopDiskProblem(): string | undefined {
  if (process.platform !== "linux" || process.getuid?.() !== 0) return "mounting needs root on Linux";
  if (!existsSync("/dev/loop-control")) return "there are no loop devices";
  const missing = ["mkfs.ext4", "mount", "perl"].find((name) => spawnSync(name, ["-V"]).error !== undefined);
  if (missing !== undefined) return `${missing} is not installed`;
  return spawnSync("losetup", ["--find"]).status === 0 ? undefined : "no loop device can be used";
}

/** Only acts on the file systems that it has made. */
export class LoopDisks {
  readonly #mountPoints: string[] = [];
  readonly #mounted = new Set<string>();

  /** Makes a file system in `mountPoint.img`, and mounts it. */
  async add(mountPoint: string): Promise<void> {
    const image = `${mountPoint}.img`;
    await mkdir(mountPoint);
    await writeFile(image, "");
    await truncate(image, IMAGE_BYTES);
    await run("mkfs.ext4", ["-q", "-F", "-E", "lazy_journal_init=1", image]);
    this.#mountPoints.push(mountPoint);
    await this.#mount(mountPoint);
  }

  /** From now on nothing reaches the disks, and all calls on them fail. */
  async cutPower(): Promise<void> {
    await run("perl", ["-e", SHUT_DOWN, ...this.#mounted]);
  }

  /** Drops the page cache and replays the journals. The processes that use the disks must have ended. */
  async restorePower(): Promise<void> {
    await this.unmount();
    for (const mountPoint of this.#mountPoints) {
      const image = `${mountPoint}.img`;
      // A mount namespace of another test may still hold the dead file system. Mounting the same image would return it.
      if ((await run("losetup", ["--associated", image])).stdout !== "") {
        await run("cp", ["--sparse=always", image, `${image}.copy`]);
        await rename(`${image}.copy`, image);
      }
      await this.#mount(mountPoint);
    }
  }

  async unmount(): Promise<void> {
    for (const mountPoint of this.#mounted) {
      // The SQL processes of a killed node hold its files for a moment.
      await timeUntil(UNMOUNT_MS_MAX, `unmounting ${mountPoint}`, async () => {
        if (spawnSync("mountpoint", ["-q", mountPoint]).status === 0) await run("umount", [mountPoint]);
        return true;
      });
      this.#mounted.delete(mountPoint);
    }
  }

  /** Frequent commits of the journal make it likelier that the length of a file is durable before its bytes. */
  async #mount(mountPoint: string): Promise<void> {
    this.#mounted.add(mountPoint);
    await run("mount", ["-o", "loop,commit=1,noinit_itable", `${mountPoint}.img`, mountPoint]);
  }
}
