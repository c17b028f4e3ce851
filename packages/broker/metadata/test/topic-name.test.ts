import { describe, expect, test } from '@jest/globals'
import { isInternalTopic, topicNameProblem } from '../src/index.ts'

describe('a topic name', () => {
  test.each(['a', 'A-b_c.9', '__consumer_offsets', 'x'.repeat(249), 'constructor'])('is valid: %s', (name) => {
    expect(topicNameProblem(name)).toBeUndefined()
  })

  test.each(['', '.', '..', '../x', 'a/b', 'a b', 'a\0', 'ü', 'x'.repeat(250)])(
    'is rejected with an explanation: %j',
    (name) => {
      expect(topicNameProblem(name)).toMatch(/topic/i)
    }
  )

  test("only the cluster's own topics are internal", () => {
    expect(['__consumer_offsets', '__transaction_state', '__mine'].map(isInternalTopic)).toEqual([true, true, false])
  })
})
