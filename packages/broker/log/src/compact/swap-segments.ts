import { replaceIndexes } from '../flush/save-log.ts'
import { CLEANED_SUFFIX, SWAP_SUFFIX } from '../layout.ts'
import { type LogServices, type LogState, uncacheThrough } from '../log-state.ts'
import { removeIndexFiles, removeSegment } from '../segment/remove-segment.ts'
import type { Segment } from '../segment/segment.ts'

/** Replaces a group of segments with the cleaned segment. New reads wait for the swap. Reads in progress restart. */
export async function swapGroup(
  state: LogState,
  services: LogServices,
  group: readonly Segment[],
  cleaned: Segment
): Promise<void> {
  uncacheThrough(state, services, group.at(-1)!)
  const swapping = swapFiles(services, group, cleaned)
  state.swapping = swapping.catch(() => undefined)
  await swapping
  state.segments.splice(state.segments.indexOf(group[0]!), group.length, cleaned)
  state.readAhead.clear()
  state.swaps++
  state.swapping = undefined
}

/** The rename to `.swap` is the commit point. Crash recovery completes the swap only if that rename happened. */
async function swapFiles(services: LogServices, group: readonly Segment[], cleaned: Segment): Promise<void> {
  const { fileSystem, files } = services
  const [first, ...others] = group
  const swap = cleaned.path + SWAP_SUFFIX
  await fileSystem.rename(cleaned.path + CLEANED_SUFFIX, swap)
  await fileSystem.syncDirectory(cleaned.directory)
  for (const other of others.toReversed()) await removeSegment(services, other)
  await removeIndexFiles(services, first!)
  await fileSystem.syncDirectory(cleaned.directory)
  await files.forget(cleaned.path)
  await fileSystem.rename(swap, cleaned.path)
  await fileSystem.syncDirectory(cleaned.directory)
  await replaceIndexes(cleaned, services)
}
