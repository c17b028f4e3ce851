import type { Config, ConfigKey, Plugin, Problem } from '../../kit/index.ts'
import { positionIn } from './position.ts'

const group = 'File'

const fileKeys = (use: string): ConfigKey[] => [
  {
    name: 'file',
    type: 'STRING',
    group,
    isRequired: true,
    doc: `The file to ${use}, inside the broker's \`connect.file.roots\`. A relative path starts at the first root.`
  },
  {
    name: 'local.broker.id',
    type: 'INT',
    group,
    min: 0,
    doc: 'The broker that has the file. The default is the broker that received the request to create the connector.'
  },
  {
    name: 'local.shared',
    type: 'BOOLEAN',
    group,
    default: 'false',
    doc: 'Declares that all brokers see the same file, so that the connector can fail over.'
  }
]

const placement = {
  check: (config: Config): Problem[] =>
    config.given.has('local.broker.id') && config.boolean('local.shared')
      ? [{ key: 'local.broker.id', message: 'Set either local.broker.id or local.shared=true, but not both.' }]
      : [],
  brokerOf(config: Config): number | 'here' | undefined {
    if (config.boolean('local.shared')) return undefined
    return config.given.has('local.broker.id') ? config.number('local.broker.id') : 'here'
  }
} as const

export const fileStreamPlugins: readonly Plugin[] = [
  {
    ...placement,
    name: 'org.apache.kafka.connect.file.FileStreamSourceConnector',
    type: 'source',
    isSingleTask: true,
    checkOffset: ({ partition, offset }) => {
      if (!Object.hasOwn(partition, 'filename')) throw new Error('The partition needs the field filename.')
      positionIn(offset ?? {})
    },
    doc: 'Follows one text file, and writes each line as a record.',
    keys: [
      ...fileKeys('read'),
      { name: 'topic', type: 'STRING', group, isRequired: true, doc: 'The topic for the lines.' },
      {
        name: 'batch.size',
        type: 'INT',
        group,
        default: '2000',
        min: 1,
        doc: 'The maximum number of lines in a batch.'
      }
    ],
    load: async () => (await import('./io/source.ts')).fileStreamSource
  },
  {
    ...placement,
    name: 'org.apache.kafka.connect.file.FileStreamSinkConnector',
    type: 'sink',
    doc: "Appends each record's value to one text file, as a line.",
    keys: fileKeys('append to'),
    load: async () => (await import('./io/sink.ts')).fileStreamSink
  }
]
