/** Removes all of ordeal's packet rules from a network namespace, and leaves all other rules alone. */
import type { ExecResult } from '../exec.ts'

/**
 * The bash script that removes ordeal's packet rules, run in a helper container. It first sends SIGTERM to
 * ordeal-links, the daemon that delays and drops packets, which then removes its own rules. The nft table `raw` is
 * deleted only if it still feeds a packet queue, which means that the daemon failed to clean up. Bandwidth limits are
 * removed with the qdisc that has the handle 1:.
 */
const SCRIPT = `
for dir in /proc/[0-9]*; do
  read -r name < "$dir/comm" && [ "$name" = ordeal-links ] && kill -TERM "\${dir#/proc/}" && daemon=$dir
done 2> /dev/null
for _ in {1..40}; do [ -e "$daemon/comm" ] || break; sleep 0.05; done
nft list tables ip | while read -r _ _ table; do
  case $table in ordeal | ordeal_traffic | ordeal_resets | ordeal_client_*) nft delete table ip "$table" ;; esac
done
if nft list table ip raw 2> /dev/null | grep -qi queue; then nft delete table ip raw; fi
if tc qdisc show dev eth0 2> /dev/null | grep -q '^qdisc htb 1: root'; then tc qdisc del dev eth0 root; fi
left=$(nft list tables ip | grep ordeal)
[ -z "$left" ] || { echo "$left" >&2; exit 1; }`

export const REMOVE_RULES: readonly string[] = ['bash', '-c', SCRIPT]

/**
 * The main command of a helper container. It removes the packet rules whenever the helper is stopped, by ordeal or
 * anyone else.
 */
export const REMOVE_RULES_AT_THE_END: readonly string[] = [
  'bash',
  '-c',
  `trap 'bash -c "$0"; exit 0' TERM; sleep infinity & wait`,
  SCRIPT,
]

/** Returns the reason why the cleanup script failed, or undefined if it removed everything. */
export function whyNotRemoved({ exitCode, stdout, stderr }: ExecResult): string | undefined {
  return exitCode === 0 ? undefined : `exit code ${exitCode}: ${(stderr || stdout).trim()}`
}
