import { compilePattern } from '@gregor/base'
import { checkTopicConfigs } from '@gregor/config'
import { jobNameProblem } from '@gregor/jobs/names'
import { topicNameProblem } from '@gregor/metadata'
import type { Config, Plugin, Problem } from '../kit/index.ts'
import { DEAD_LETTER_TOPIC, TOPIC_CREATION_PREFIX } from './common-keys.ts'
import { topicConfigOf } from './keys.ts'

/** Checks the keys that all connectors have. Their values may have the wrong type. */
export function checkCommonKeys(plugin: Plugin, config: Config): Problem[] {
  const name = config.given.get('name') ?? ''
  return [
    ...problemAt('name', name === '' ? undefined : jobNameProblem(name)?.replace('job', 'connector')),
    ...problemAt(
      'name',
      /^\.\.?$/.test(name) ? `The name ${name} cannot be part of a URL. Choose another name.` : undefined
    ),
    ...(plugin.type === 'sink' ? checkInput(config) : checkTopicCreation(config)),
    ...checkCounts(config),
    ...checkTaskCount(plugin, config),
    ...checkDeadLetters(plugin, config)
  ]
}

const problemAt = (key: string, message: string | undefined): Problem[] =>
  message === undefined ? [] : [{ key, message }]

function checkInput(config: Config): Problem[] {
  const topics = config.list('topics')
  const regex = config.optional('topics.regex') ?? ''
  const deadLetters = config.optional(DEAD_LETTER_TOPIC) ?? ''
  const loop = `The connector would read its own dead letters from ${deadLetters}. Choose another topic for them.`
  if (topics.length > 0 === (regex !== '')) {
    const message =
      regex === ''
        ? 'Must configure one of topics or topics.regex'
        : 'topics and topics.regex are mutually exclusive options, but both are set.'
    return ['topics', 'topics.regex'].flatMap((key) => problemAt(key, message))
  }
  if (regex === '') {
    return topics.flatMap((topic) => problemAt('topics', topic === deadLetters ? loop : topicNameProblem(topic)))
  }
  const matches = compilePattern(regex)
  if (typeof matches === 'string')
    return problemAt('topics.regex', `topics.regex is not a valid RE2 expression: ${matches}`)
  return problemAt('topics.regex', deadLetters !== '' && matches(deadLetters) ? loop : undefined)
}

function checkTopicCreation({ given }: Config): Problem[] {
  return [...given].flatMap(([key, value]) => {
    const topicKey = topicConfigOf(key)
    if (topicKey === undefined) return []
    const checked = checkTopicConfigs(new Map([[topicKey, value]]))
    return checked.ok ? [] : problemAt(key, checked.error.message)
  })
}

function checkCounts({ given }: Config): Problem[] {
  return [
    `${TOPIC_CREATION_PREFIX}partitions`,
    `${TOPIC_CREATION_PREFIX}replication.factor`,
    'errors.deadletterqueue.topic.replication.factor'
  ]
    .filter((key) => /^\s*0+\s*$/.test(given.get(key) ?? ''))
    .map((key) => ({ key, message: `${key} must be positive, or -1 for the broker's default.` }))
}

function checkTaskCount({ isSingleTask, name }: Plugin, { given }: Config): Problem[] {
  const key = 'tasks.max'
  if (isSingleTask !== true || !(Number(given.get(key)) > 1)) return []
  return [
    {
      key,
      message: `${key} is greater than 1, which has no effect because ${name} always runs one task.`,
      isWarning: true
    }
  ]
}

function checkDeadLetters(plugin: Plugin, config: Config): Problem[] {
  const key = DEAD_LETTER_TOPIC
  const topic = config.optional(key) ?? ''
  const invalid = problemAt(key, topic === '' ? undefined : topicNameProblem(topic))
  // A connector that redefines the key has its own rules for it.
  if (invalid.length > 0 || plugin.keys.some(({ name }) => name === key)) return invalid
  const isTolerant = config.optional('errors.tolerance') === 'all'
  if (isTolerant === (topic !== '')) return []
  return isTolerant
    ? [{ key, message: `Without ${key}, bad records are skipped, and are only counted and logged.`, isWarning: true }]
    : [{ key, message: `${key} has no effect unless errors.tolerance is all.`, isWarning: true }]
}
