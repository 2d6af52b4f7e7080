/**
 * The probe that decides whether a sandbox or a container confines a program. It aims only at a
 * canary file that it has made. It connects to nobody: without a route, no address can be reached.
 */
import { chmodSync, mkdtempSync, readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const DONE = 'the probe has run';

/** Prints what it finds of the outside: `$1` is the canary, `$2` and `$3` are namespaces. */
const SCRIPT = `
[ -e "$1" ] && echo 'it shows files'
(echo changed >> "$1") 2>/dev/null
[ "$(readlink /proc/self/ns/net)" = "$2" ] && echo 'it shares the network'
[ "$(readlink /proc/self/ns/pid)" = "$3" ] && echo 'it shows processes'
for table in /proc/net/route /proc/net/ipv6_route; do
  [ -e $table ] && while read -r route; do
    case $route in Iface*|lo[[:space:]]*|*[[:space:]]lo) ;; *) echo 'it has a route to another machine' ;; esac
  done < $table
done
while read -r name value; do
  case $name$value in CapEff:*[!0]*|NoNewPrivs:0) echo 'it has privileges' ;; esac
done < /proc/self/status
: > inside && echo '${DONE}'`;

/** The command is to be run where a server would be, in a folder that it can write to. */
export class Probe implements Disposable {
  /** Has the canary, and must not be visible to the command. */
  readonly folder = mkdtempSync(join(tmpdir(), 'faultlab-probe-'));
  readonly command: readonly string[];
  readonly #canary = join(this.folder, 'canary');

  constructor() {
    writeFileSync(this.#canary, '');
    // Only the confinement is to protect the canary, not its permissions.
    chmodSync(this.folder, 0o711);
    chmodSync(this.#canary, 0o777);
    const namespaces = ['net', 'pid'].map((name) =>
      process.platform === 'linux' ? readlinkSync(`/proc/self/ns/${name}`) : 'none',
    );
    this.command = ['/bin/sh', '-c', SCRIPT, 'probe', this.#canary, ...namespaces];
  }

  /** What the output of the command shows, such as `does not hold: …`; undefined if all is well. */
  problemOf(output: string): string | undefined {
    const [firstLine] = output.trim().split('\n');
    if (!output.includes(DONE)) return `does not start (${firstLine || 'no message'})`;
    if (readFileSync(this.#canary, 'utf8')) return 'does not hold: it lets files be changed';
    const leak = /^it .*/m.exec(output)?.[0];
    return leak && `does not hold: ${leak}`;
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
