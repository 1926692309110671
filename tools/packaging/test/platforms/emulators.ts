/**
 * Writes shell scripts that take the arguments of `node`, and run the Node.js of another platform. A script must run in new
 * namespaces for users, mounts and processes, so that it leaves nothing behind.
 */
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { downloadDebian, downloadNode } from "./downloads.ts";

const WINE_PACKAGES = ["wine", "wine64", "base-files", "dash", "coreutils", "libc-bin"];
const QEMU_PACKAGES = ["qemu-user", "libc6-arm64-cross", "libstdc++6-arm64-cross", "libatomic1-arm64-cross"];

/** Returns a script that runs the Node.js of Linux on arm64. */
export async function nodeUnderQemu(project: string, version: string): Promise<string> {
  const debian = await downloadDebian(QEMU_PACKAGES);
  const node = await downloadNode("linux-arm64", version);
  // Neoverse N1 is the processor of AWS Graviton2. The default one authenticates pointers, which is slow to emulate.
  const qemu = writeScript(
    join(project, "qemu.sh"),
    `exec "${debian}/usr/bin/qemu-aarch64" -cpu neoverse-n1 -L "${debian}/usr/aarch64-linux-gnu" "$@"`,
  );
  return writeScript(
    join(project, "node.sh"),
    `# Child processes need the emulator too, so the kernel must know it. Since Linux 6.7, a user namespace has its own list.
formats="$(mktemp -d)"
mount -t binfmt_misc none "$formats"
sed 's|:/[^:]*:[A-Z]*$|:${qemu}:|' "${debian}/usr/share/qemu/binfmt.d/qemu-aarch64.conf" > "$formats/register"
"${node}" "$@"`,
  );
}

/** Returns a script that runs the Node.js of Windows in `C:\project`. */
export async function nodeUnderWine(project: string, version: string): Promise<string> {
  const debian = await downloadDebian(WINE_PACKAGES);
  copyFileSync(await downloadNode("win-x64", version), join(project, "node.exe"));
  return writeScript(
    join(project, "node.sh"),
    `# Wine needs the libraries of its own release of Debian, so it gets a root directory with these.
cd "$(mktemp -d)"
mkdir -p usr dev proc tmp etc wine/drive_c/project wine/drive_c/windows/system32
ln -s usr/bin usr/lib usr/lib64 .
echo root:x:0:0::/tmp:/bin/sh > etc/passwd
mount --bind "${debian}/usr" usr
mount --bind "${project}" wine/drive_c/project
cp -r "${debian}/etc/fonts" etc
mount --rbind /dev dev
mount --rbind /proc proc
# The installation script of libwine would have provided this library.
cp usr/x86_64-w64-mingw32/lib/zlib1.dll wine/drive_c/windows/system32
# Without the overrides, Wine would offer to download .NET and a browser.
export WINEPREFIX=/wine WINEDLLOVERRIDES=mscoree,mshtml= WINEDEBUG=-all LANG=C.UTF-8 HOME=/tmp
# The Wine of Debian crashes if this variable is set.
unset TMPDIR
# Under Wine, Node.js cannot use a pipe of Linux as its input or output.
trap 'cat "${project}/output.txt"' EXIT
chroot . env --chdir=/wine/drive_c/project /usr/lib/wine/wine64 cmd /c "node.exe $* <NUL >output.txt 2>&1"`,
  );
}

function writeScript(script: string, commands: string): string {
  writeFileSync(script, `#!/bin/sh -e\n${commands}\n`, { mode: 0o755 });
  return script;
}
