import { expect, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { Reader, Writer } from '../../src/index.ts'
import { CreateTopicsApi, type CreateTopicsResponseInput } from '../../src/messages/create-topics.ts'

const configs = (value: string) =>
  Array.from({ length: 30 }, (_, index) => ({
    name: `config.${index}`,
    value,
    readOnly: false,
    configSource: 5,
    isSensitive: false
  }))

/**
 * A response with thousands of topics, most of which have the same configs. With `shared`, those topics share one
 * array.
 */
function answer(shared: boolean): CreateTopicsResponseInput {
  const [same, other] = [configs('1'), configs('2')]
  return {
    topics: Array.from({ length: 2000 }, (_, index) => {
      const own = index % 100 === 0 ? other : same
      return {
        name: `topic-${index}`,
        topicId: 'AAAAAAAAAAAAAAAAAAAAAQ',
        errorCode: 0,
        errorMessage: null,
        configs: shared ? own : own.map((config) => ({ ...config }))
      }
    })
  }
}

function encoded(response: CreateTopicsResponseInput, version: number): Buffer {
  const writer = new Writer()
  CreateTopicsApi.encodeResponse(writer, response, version)
  return writer.toBuffer()
}

test.each([5, 7])('the optimization for repeated arrays does not change the encoded bytes in version %i', (version) => {
  expect(encoded(answer(true), version).equals(encoded(answer(false), version))).toBe(true)
})

test('consecutive identical arrays are decoded only once', () => {
  const { topics } = CreateTopicsApi.decodeResponse(new Reader(encoded(answer(false), 7)), 7)
  expect(topics[150]!.configs).toEqual(configs('1'))
  expect(topics[100]!.configs).toEqual(configs('2'))
  // There are two arrays per hundred topics.
  expect(new Set(topics.map((topic) => topic.configs)).size).toBe(40)
})

test('null and empty arrays are not confused with each other or with the previous array', () => {
  const lists = [null, null, [], [], configs('1'), null, []]
  const topics = lists.map((each) => ({
    name: 't',
    topicId: ZERO_TOPIC_ID,
    errorCode: 0,
    errorMessage: null,
    configs: each
  }))
  const decoded = CreateTopicsApi.decodeResponse(new Reader(encoded({ topics }, 7)), 7)
  expect(decoded.topics.map((topic) => topic.configs)).toEqual(lists)
})
