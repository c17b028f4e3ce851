import type { Call } from '@gregor/admin'
import * as s from '@gregor/admin/schema'
import { type NodeCall, nodeCall } from '@gregor/runtime/calls'
import { type Cut, CutTaker } from '../cut/take-cut.ts'
import type { LinkContext } from '../parts.ts'
import type { SourceTopicState } from '../state/offsets/source-ends.ts'
import type { SourceCallContext } from './source-call.ts'

interface SentCut extends Omit<Cut, 'topics'> {
  /** JSON turns an end that could not be read into null. */
  readonly topics: readonly (readonly [string, Omit<SourceTopicState, 'ends'> & { ends: readonly (number | null)[] }])[]
  /** The topics of the input that still exist. */
  readonly skipped: readonly string[]
}

/** The input names the topics to leave out, so that a cut includes the topics that the caller does not know yet. */
export const sourceCut: Call<{ readonly skipped: readonly string[] }, SentCut | null> = {
  name: 'source.cut',
  runsOn: 'any broker',
  permission: { cluster: 'Describe' },
  input: s.object({ skipped: s.array(s.string()) }),
  result: s.nullable(s.opaque<SentCut>())
}

export function cutCalls(context: LinkContext): NodeCall<SourceCallContext>[] {
  const taker = new CutTaker(context)
  const run = async ({ caller }: SourceCallContext, input: { readonly skipped: readonly string[] }) => {
    const skipped = new Set(input.skipped)
    const { cluster, close } = caller.openSession()
    const existing: string[] = []
    const isWanted = (topic: string): boolean => {
      if (skipped.has(topic)) existing.push(topic)
      return !skipped.has(topic)
    }
    const cut = await taker.take(cluster, isWanted).finally(close)
    return cut === undefined ? null : { ...cut, topics: [...cut.topics], skipped: existing }
  }
  return [nodeCall({ ...sourceCut, run }), ...taker.calls]
}
