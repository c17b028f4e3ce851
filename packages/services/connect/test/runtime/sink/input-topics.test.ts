import { describe, expect, test } from '@jest/globals'
import { Config } from '../../../src/kit/index.ts'
import { InputTopics } from '../../../src/runtime/sink/input-topics.ts'

const inputsOf = (given: Record<string, string>, task = 0, taskCount = 1) =>
  new InputTopics({ config: new Config(new Map(Object.entries(given)), []), task, taskCount })
const topic = (name: string, partitions: number, topicId = name) => ({
  name,
  topicId,
  errorCode: 0,
  partitions: Array.from({ length: partitions })
})

describe('InputTopics', () => {
  test('gives each partition to exactly one task, also when topics and partitions are added', () => {
    const tasks = [0, 1, 2].map((task) => inputsOf({ 'topics.regex': 't.*' }, task, 3))
    const steps = [100, 300].map((count) =>
      Array.from({ length: count }, (_, index) => topic(`t${index}`, count / 100))
    )
    const places = steps
      .flatMap((topics) => tasks.flatMap((task) => task.update(topics)))
      .map((place) => JSON.stringify(place))
    expect([places.length, new Set(places).size]).toEqual([900, 900])
  })

  test('spreads the listed single-partition topics across the tasks', () => {
    const topics = [topic('a', 1), topic('b', 1)]
    expect([0, 1].map((task) => inputsOf({ topics: 'a,b' }, task, 2).update(topics).length)).toEqual([1, 1])
  })

  test('does not match internal topics or its own dead letter topic', () => {
    const inputs = inputsOf({ 'topics.regex': '.*', 'errors.deadletterqueue.topic.name': 'dead' })
    expect(inputs.update([topic('__jobs', 1), topic('dead', 1), topic('orders', 1)])).toMatchObject([
      { topic: 'orders' }
    ])
  })

  test('throws if a topic has a new id', () => {
    const inputs = inputsOf({ topics: 'a,b' })
    inputs.update([topic('a', 1)])
    expect(inputs.missing).toEqual(['b'])
    expect(() => inputs.update([topic('a', 1, 'new')])).toThrow('Topic a was deleted')
  })
})
