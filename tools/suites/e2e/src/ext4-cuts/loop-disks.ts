/** ext4 file systems on loop devices, which can be shut down abruptly to simulate a power cut. */
import { execFile, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, rename, truncate, writeFile } from "node:fs/promises";
import { promisify } from "node:util";
import { timeUntil } from "../bounded-wait.ts";

const run = promisify(execFile);
/** The size of a disk image. The file is sparse, so it takes only the space that is written. */
const IMAGE_BYTES = 4 * 2 ** 30;
const UNMOUNT_MS_MAX = 30_000;

/**
 * A Perl script that shuts file systems down with the ioctl EXT4_IOC_SHUTDOWN, without flushing the journal. Node.js
 * cannot make that call. The script refuses anything but the mount point of a loop device (major number 7).
 */
const SHUT_DOWN = `
my @mounts = map {
  open(my $mount, "<", $_) or die "$_: $!";
  (((stat $mount)[0] >> 8) & 0xfff) == 7 && (stat $mount)[0] != (stat "$_/..")[0] or die "$_ is not a loop mount";
  $mount
} @ARGV;
for my $mount (@mounts) { my $flags = pack("I", 2); ioctl($mount, 0x8004587d, $flags) or die "shutdown: $!" }`;

/** Returns the reason why this machine cannot mount ext4 on loop devices, or `undefined` if it can. */
export function loopDiskProblem(): string | undefined {
  if (process.platform !== "linux" || process.getuid?.() !== 0) return "mounting needs root on Linux";
  if (!existsSync("/dev/loop-control")) return "there are no loop devices";
  const missing = ["mkfs.ext4", "mount", "perl"].find((name) => spawnSync(name, ["-V"]).error !== undefined);
  if (missing !== undefined) return `${missing} is not installed`;
  return spawnSync("losetup", ["--find"]).status === 0 ? undefined : "no loop device can be used";
}

/** A set of ext4 file systems whose power can be cut. It touches only the file systems that it has created. */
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

  /** Simulates a power cut: no more data reaches the disks, and all system calls on them fail. */
  async cutPower(): Promise<void> {
    await run("perl", ["-e", SHUT_DOWN, ...this.#mounted]);
  }

  /** Drops the page cache and replays the journals. The processes that use the disks must have ended. */
  async restorePower(): Promise<void> {
    await this.unmount();
    for (const mountPoint of this.#mountPoints) {
      const image = `${mountPoint}.img`;
      // Another test's mount namespace may still hold the file system that was shut down, and mounting the same image
      // would return that one. So the image is replaced by a copy.
      if ((await run("losetup", ["--associated", image])).stdout !== "") {
        await run("cp", ["--sparse=always", image, `${image}.copy`]);
        await rename(`${image}.copy`, image);
      }
      await this.#mount(mountPoint);
    }
  }

  async unmount(): Promise<void> {
    for (const mountPoint of this.#mounted) {
      // Unmounting is retried, because the SQL processes of a killed node keep its files open for a moment.
      await timeUntil(UNMOUNT_MS_MAX, `unmounting ${mountPoint}`, async () => {
        if (spawnSync("mountpoint", ["-q", mountPoint]).status === 0) await run("umount", [mountPoint]);
        return true;
      });
      this.#mounted.delete(mountPoint);
    }
  }

  /** Mounts with a journal commit every second, so that a file's length is more often durable before its data is. */
  async #mount(mountPoint: string): Promise<void> {
    this.#mounted.add(mountPoint);
    await run("mount", ["-o", "loop,commit=1,noinit_itable", `${mountPoint}.img`, mountPoint]);
  }
}
