/**
 * Finds out how much of each file in a server's folder was ever written. The engine's archive of a folder has
 * every preallocated byte, which for three members of etcd is 384 MB of zeros, and takes seconds to read.
 */
import type { DockerNode } from './node.ts'
import { CONTAINER_KINDS } from './rights.ts'
import { engineOf, runOnce } from './run-once.ts'

/** All bytes of the file from `writtenBytes` on are zeros. `name` is its path below the folder. */
export type Extent = { readonly name: string; readonly bytes: number; readonly writtenBytes: number }

const DEADLINE_MS = 10_000

/**
 * Prints the end of the last data, the size and the name of each file. 3 and 4 are SEEK_DATA and SEEK_HOLE of lseek(2).
 * A file system that does not track holes reports the whole file as data. Debian always has Perl.
 */
const MEASURE = `for (@ARGV) {
  open(my $file, '<', $_) or die "$_: $!";
  my $end = 0;
  while (my $data = sysseek($file, $end, 3)) { $end = sysseek($file, $data, 4) or die "$_: $!" }
  $!{ENXIO} or die "$_: $!";
  printf "%d %d %s\\0", $end, (stat $file)[7], substr($_, 2);
}`
const LIST = 'cd "$1" && find . -type f -exec perl -e "$2" {} + && printf end'

/** Returns undefined if the files cannot be measured, in which case the caller must read all of them. */
export async function writtenExtents(
  { server, helper }: Pick<DockerNode, 'server' | 'helper'>,
  path: string,
): Promise<readonly Extent[] | undefined> {
  // With the labels of the node's helper, the container is removed with the cluster even if this process is killed.
  const result = await helper
    .inspect()
    .then(({ Image, Config }) =>
      runOnce(engineOf(server), {
        image: Image,
        labels: Config.Labels,
        command: ['sh', '-c', LIST, 'sh', path, MEASURE],
        rights: CONTAINER_KINDS.extents,
        // A container starts faster in an existing network namespace than in an empty one of its own.
        place: { NetworkMode: `container:${helper.id}`, VolumesFrom: [`${server.id}:ro`] },
        deadlineMs: DEADLINE_MS,
      }),
    )
    .catch(() => undefined)
  const rows = result?.stdout.split('\0')
  if (rows?.pop() !== 'end' || rows.length === 0) return undefined
  return rows.map((row) => {
    const [writtenBytes, bytes, ...name] = row.split(' ')
    return { name: name.join(' '), bytes: Number(bytes), writtenBytes: Number(writtenBytes) }
  })
}
