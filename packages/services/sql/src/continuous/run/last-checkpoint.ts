import { type ClientContext, endOffsets, type Isolation, retry } from '@gregor/client'
import { replay } from '@gregor/runtime/replay'
import { type Checkpoint, checkpointKey, parseCheckpoint } from './checkpoint.ts'

const FIRST_SPAN = 8
const SPAN_GROWTH = 16

/**
 * Returns the last committed checkpoint of a task, searching the state topic from its end. Without `readCommitted`, it
 * waits for the outcome of an open transaction.
 */
export async function lastCheckpoint(
  context: ClientContext,
  { topic, task }: { readonly topic: string; readonly task: number },
  isolation: Isolation = {}
): Promise<Checkpoint | undefined> {
  const place = { topic, partition: 0 }
  // This broker may not know a new topic yet.
  const [{ offset } = { offset: 0 }] = await retry(context, () => endOffsets(context.cluster, [place], isolation), {
    retryIf: () => true
  })
  return checkpointBefore(context, { topic, task }, offset)
}

export async function checkpointBefore(
  context: ClientContext,
  { topic, task }: { readonly topic: string; readonly task: number },
  offset: number
): Promise<Checkpoint | undefined> {
  const place = { topic, partition: 0 }
  const wanted = Buffer.from(checkpointKey(task))
  for (let end = offset, span = FIRST_SPAN; end > 0; end -= span, span *= SPAN_GROWTH) {
    let text: string | undefined
    for await (const { records } of replay(context, place, { from: Math.max(0, end - span), end }))
      for (const { key, value, offset } of records)
        if (offset < end && key !== null && wanted.equals(key)) text = value?.toString()
    if (text !== undefined) return parseCheckpoint(text)
  }
  return undefined
}
