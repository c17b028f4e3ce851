import { basename } from 'node:path'
import type { MemoryFileSystem } from '@gregor/log'
import {
  BATCH,
  baseOffsetOf,
  batchBytesOf,
  hasValidCrc,
  hasWholeBatch,
  lastOffsetOf,
  MAGIC_V2,
  magicOf
} from '@gregor/protocol'
import { tableTopic } from '../workloads/table.ts'
import type { SeededRandom } from '../world/random.ts'
import { mainDir, spareDir } from '../world/sim-disk.ts'

/** Internal topics are compacted too. */
const isCompacted = (path: string): boolean => path.includes('/__') || path.includes(`/${tableTopic}-`)

interface Batch {
  readonly path: string
  readonly from: number
  readonly to: number
}

/**
 * Flips one bit in one batch on the disk of a stopped node. Any undamaged batch can be chosen, including the last.
 * Damaged batches are excluded because two flipped bits may look like a torn write. The leader epoch is never changed:
 * no checksum covers it, and the leader would treat a wrong epoch as an ordinary divergence. Offsets in compacted logs
 * are not changed either: such logs normally have gaps, so a wrong offset in the last batch may look like one.
 */
export function damageSomeBatch(disk: MemoryFileSystem, random: SeededRandom): void {
  disk.intercept(undefined)
  void flip(disk, { choice: random.int(1 << 20), fraction: random.fraction(), bit: 1 << random.int(8) })
}

async function flip(
  disk: MemoryFileSystem,
  where: { readonly choice: number; readonly fraction: number; readonly bit: number }
): Promise<void> {
  const batches: Batch[] = []
  for (const path of await logFiles(disk)) batches.push(...goodBatches(path, await disk.readFile(path)))
  const batch = batches[where.choice % batches.length]
  if (batch === undefined) return
  const position = positionIn(batch, where.fraction)
  const file = await disk.open(batch.path, 'write')
  const byte = new Uint8Array(1)
  await file.read(byte, position)
  byte[0]! ^= where.bit
  await file.write([byte], position)
  await file.sync()
  await file.close()
}

function positionIn({ path, from, to }: Batch, fraction: number): number {
  const first = isCompacted(path) ? BATCH.LENGTH : BATCH.BASE_OFFSET
  const leaderEpochBytes = BATCH.MAGIC - BATCH.LEADER_EPOCH
  const drawn = first + Math.floor(fraction * (to - from - first - leaderEpochBytes))
  return from + (drawn < BATCH.LEADER_EPOCH ? drawn : drawn + leaderEpochBytes)
}

async function logFiles(disk: MemoryFileSystem): Promise<string[]> {
  const paths: string[] = []
  for (const dir of [mainDir, spareDir]) {
    if ((await disk.stat(dir)) === undefined) continue
    for (const directory of await disk.list(dir)) {
      if (/-(damaged|stray)$/.test(directory) || (await disk.stat(`${dir}/${directory}`))?.folder !== true) continue
      for (const file of await disk.list(`${dir}/${directory}`)) {
        if (file.endsWith('.log')) paths.push(`${dir}/${directory}/${file}`)
      }
    }
  }
  return paths
}

/** Returns the batches before the first damaged one. The checksum covers neither the magic byte nor the base offset. */
function goodBatches(path: string, content: Buffer): Batch[] {
  const good: Batch[] = []
  const mayHaveGaps = isCompacted(path)
  let offset = Number.parseInt(basename(path), 10)
  for (let at = 0; hasWholeBatch(content, at) && hasValidCrc(content, at); at += batchBytesOf(content, at)) {
    const follows = baseOffsetOf(content, at) === offset || mayHaveGaps
    if (!follows || magicOf(content, at) !== MAGIC_V2) break
    good.push({ path, from: at, to: at + batchBytesOf(content, at) })
    offset = lastOffsetOf(content, at) + 1
  }
  return good
}
