import type { Config, ConnectRecord, Problem } from '../kit/index.ts'
import type { Definition, Transform } from './definition.ts'
import { checked, javaRegex, parseReplacement, perTopic } from './java-regex.ts'

export const regexRouter: Definition<Transform> = {
  className: 'org.apache.kafka.connect.transforms.RegexRouter',
  keys: [
    {
      name: 'regex',
      type: 'STRING',
      isRequired: true,
      doc: 'A regular expression that must match the whole topic name.'
    },
    {
      name: 'replacement',
      type: 'STRING',
      isRequired: true,
      doc: 'The new topic name. `$1` refers to the first capture group.'
    }
  ],
  check: (config) => checkRoute(config, ''),
  open(config) {
    const route = openRoute(config, '')
    return (record) => ({ ...record, topic: route(record.topic) })
  }
}

/** Checks the keys `regex` and `replacement` after the prefix. */
export function checkRoute(config: Config, prefix: string): Problem[] {
  const regex = javaRegex(config.string(`${prefix}regex`))
  if (typeof regex === 'string') return [{ key: `${prefix}regex`, message: regex }]
  const parts = parseReplacement(regex, config.string(`${prefix}replacement`))
  return typeof parts === 'string' ? [{ key: `${prefix}replacement`, message: parts }] : []
}

export function openRoute(config: Config, prefix: string): (topic: string) => string {
  const regex = checked(javaRegex(config.string(`${prefix}regex`)))
  const parts = checked(parseReplacement(regex, config.string(`${prefix}replacement`)))
  return perTopic((topic) => {
    if (!regex.matches(topic)) return topic
    // Kafka replaces the first match, which is shorter than the topic name if the expression ends with a lazy
    // quantifier.
    const match = regex.matcher(topic)
    match.find()
    const replaced = parts.map((part) => (typeof part === 'string' ? part : (match.group(part) ?? ''))).join('')
    return replaced + topic.slice(match.end())
  })
}

export const filter: Definition<Transform> = {
  className: 'org.apache.kafka.connect.transforms.Filter',
  keys: [],
  check: (config) =>
    config.optional('predicate')
      ? []
      : [{ key: 'predicate', message: 'Without a predicate, this filter drops every record.', isWarning: true }],
  open: () => () => null
}

export const predicates: readonly Definition<(record: ConnectRecord) => boolean>[] = [
  {
    className: 'org.apache.kafka.connect.transforms.predicates.TopicNameMatches',
    keys: [
      { name: 'pattern', type: 'STRING', isRequired: true, doc: 'A regular expression for the whole topic name.' }
    ],
    check(config) {
      const regex = javaRegex(config.string('pattern'))
      return typeof regex === 'string' ? [{ key: 'pattern', message: regex }] : []
    },
    open(config) {
      const regex = checked(javaRegex(config.string('pattern')))
      const matches = perTopic((topic) => regex.matches(topic))
      return ({ topic }) => matches(topic)
    }
  },
  {
    className: 'org.apache.kafka.connect.transforms.predicates.HasHeaderKey',
    keys: [{ name: 'name', type: 'STRING', isRequired: true, doc: 'The name of the header.' }],
    open(config) {
      const name = config.string('name')
      return ({ headers }) => headers?.some(({ key }) => key === name) ?? false
    }
  },
  {
    className: 'org.apache.kafka.connect.transforms.predicates.RecordIsTombstone',
    keys: [],
    open: () => (record) => record.value === null
  }
]
