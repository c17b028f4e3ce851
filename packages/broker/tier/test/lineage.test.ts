import { TopicId } from '@gregor/base'
import { inheritedHistoryOf, MetadataStore, recoveryRecords, termRecords, withOwnTerms } from '@gregor/metadata'
import { expect, test } from '@jest/globals'
import { lineageOf } from '../src/core/lineage.ts'
import { objectKey, parseObject } from '../src/core/object-keys.ts'

const [first, second, other] = ['1', '2', '3'].map((digit) => digit.repeat(16)) as [string, string, string]

function twoTerms(): MetadataStore {
  const image = new MetadataStore()
  image.replay(1, termRecords(image, first, 1))
  image.replay(50, termRecords(image, second, 50))
  return image
}

function lineageIn(image: MetadataStore, term: string, index: number): string {
  const facts = { baseOffset: 0, endOffset: 1, lastEpoch: 0, maxTimestampMs: 0, recordBytes: 1, stamp: { term, index } }
  const key = objectKey({ topicId: 't', partition: 0 }, facts, '0'.repeat(16))
  return lineageOf(parseObject({ key, sizeBytes: 2 })!, withOwnTerms(image, inheritedHistoryOf(image, TopicId('t'))))
}

test.each([
  [first, 49, 'own'],
  // The backup was taken from a running cluster, so the last term in the backup extends into the discarded history.
  [first, 50, 'discarded'],
  [second, 2 ** 41, 'own'],
  [other, 20, 'discarded']
])('an object with term %s and index %i is classified as %s', (term, index, lineage) => {
  expect(lineageIn(twoTerms(), term, index)).toBe(lineage)
})

test('a quorum that was recovered from a stale copy keeps the objects from terms that it no longer knows about', () => {
  const image = twoTerms()
  image.replay(1000, recoveryRecords(image, 1000, 0))
  expect([lineageIn(image, other, 70), lineageIn(image, other, 1001)]).toEqual(['unknown', 'discarded'])
  expect(lineageIn(image, first, 49)).toBe('own')
})
