import { deflateRawSync, inflateRawSync } from 'node:zlib'
import type { FormatSettings } from '../../formats/write/index.ts'

export interface PlannedFile {
  readonly path: string
  /**
   * The first offset of each run of records in this file. A run ends where the next run starts, in any of the files.
   */
  readonly starts: readonly number[]
  /**
   * One checksum for each version of the file that a task may have written. The versions can differ because of
   * compaction.
   */
  readonly checksums: readonly string[]
  /** Set once the file is known to have been in the target, from which somebody may have taken it since. */
  readonly wasWritten?: true
}

/**
 * A plan assigns offsets to files. It is committed before any of those files is written. It lists the offsets
 * explicitly, so a later task builds the same files even if the clock, the time zone or a transform has changed.
 */
export interface Plan {
  /** The offset after the planned records. */
  readonly end: number
  readonly format: FormatSettings
  /** Identifies the temporary files of the task that committed the plan. */
  readonly tag: string
  readonly files: readonly PlannedFile[]
  /**
   * The first offset of each range of offsets that is not in any file, for example because its records were rejected.
   */
  readonly gaps?: readonly number[]
}

/** A partition's entry in the connector's state. */
export interface Progress {
  /**
   * The connector's id and the topic's id. The entry is ignored if either id changes, which happens when the offsets
   * are altered or the topic is recreated.
   */
  readonly owner: string
  /** All records before this offset have been written. */
  readonly next: number
  readonly plan?: Plan
}

const mapStarts = (plan: Plan, change: (starts: readonly number[]) => number[]): Plan => ({
  ...plan,
  gaps: change(plan.gaps ?? []),
  files: plan.files.map((file) => ({ ...file, starts: change(file.starts) }))
})

/** The plan is compressed, because it can contain many start offsets when records alternate between files. */
export function printProgress({ plan, ...rest }: Progress): string {
  const compact = plan && mapStarts(plan, (starts) => starts.map((start, at) => start - (starts[at - 1] ?? 0)))
  return JSON.stringify({ ...rest, plan: compact && deflateRawSync(JSON.stringify(compact)).toString('base64') })
}

export function parseProgress(text: string): Progress {
  const { plan, ...rest } = JSON.parse(text) as Omit<Progress, 'plan'> & { plan?: string }
  if (plan === undefined) return rest
  const compact = JSON.parse(inflateRawSync(Buffer.from(plan, 'base64')).toString()) as Plan
  const sums = (steps: readonly number[]): number[] => {
    let sum = 0
    return steps.map((step) => (sum += step))
  }
  return { ...rest, plan: mapStarts(compact, sums) }
}

/** Returns a function that maps an offset to its file, or to undefined if the plan skips that offset. */
export function fileFinder({ files, gaps = [] }: Plan): (offset: number) => PlannedFile | undefined {
  const runs = [
    ...files.flatMap((file) => file.starts.map((start) => ({ start, file }))),
    ...gaps.map((start) => ({ start, file: undefined }))
  ].sort((a, b) => a.start - b.start)
  let at = 0
  // The search starts from the previous result, which is usually close. It moves backward when a batch is bisected.
  return (offset) => {
    while (at > 0 && runs[at]!.start > offset) at--
    while ((runs[at + 1]?.start ?? Infinity) <= offset) at++
    return runs[at]!.file
  }
}
