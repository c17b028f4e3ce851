import { PartitionIndex, TopicId } from '@gregor/base'
import { kinds, MetadataStore, type MirrorState } from '@gregor/metadata'
import { expect, test } from '@jest/globals'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { mayBeStalePurge } from '../../src/mirror/stale-purges.ts'

test.each<[string, MirrorState, number, number, boolean]>([
  ['app-by-word-repartition', 'failed-over', 9, 500, true],
  ['app-by-word-repartition', 'failed-over', 11, 100, true],
  ['app-by-word-repartition', 'failed-over', 11, 101, false],
  ['app-by-word-repartition', 'failed-over', 0, -1, false],
  ['app-by-word-repartition', 'promoted', 0, 50, false],
  ['orders', 'failed-over', 0, 50, false]
])(
  'topic %s in state %s (promotion point 100) after %i minutes: a purge up to offset %i is rejected: %s',
  (name, state, minutes, offset, isStale) => {
    const [image, clock, topicId] = [new MetadataStore(), new ManualTime(), TopicId('id')]
    const since = { sinceMs: clock.wallMs() - minutes * 60_000, promotionPoints: [{ offset: 100, sourceEpoch: 0 }] }
    image.replay(1, [
      { type: 'topic', topicId, name },
      kinds.mirrors.record(topicId, { link: 'dr', topicId, hasSourceId: true, state, ...since })
    ])
    expect(mayBeStalePurge({ image, clock }, { topicId, partition: PartitionIndex(0), offset })).toBe(isStale)
  }
)
