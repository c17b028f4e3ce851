import { booleanKey, configKeys, intKey, shortKey } from '../../config-key.ts'

export const topicDefaultKeys = configKeys({
  'auto.create.topics.enable': booleanKey({
    defaultValue: true,
    doc: 'Whether a missing topic is created automatically when a client requests it.'
  }),
  'delete.topic.enable': booleanKey({
    defaultValue: true,
    doc: 'Whether topics can be deleted.'
  }),
  'num.partitions': intKey({
    defaultValue: 1,
    min: 1,
    doc: 'The default number of partitions for a new topic.'
  }),
  'default.replication.factor': intKey({
    defaultValue: 1,
    min: 1,
    doc: 'The default number of replicas for a new topic.'
  }),
  'offsets.topic.num.partitions': intKey({
    defaultValue: 50,
    min: 1,
    doc: 'The number of partitions of __consumer_offsets. Do not change it once the topic exists.'
  }),
  'offsets.topic.replication.factor': shortKey({
    defaultValue: 3,
    min: 1,
    doc: 'The number of replicas of __consumer_offsets. The topic is created when this many brokers are alive.'
  }),
  'offsets.topic.segment.bytes': intKey({
    defaultValue: 104_857_600,
    min: 1,
    doc: 'The segment.bytes of __consumer_offsets.'
  }),
  'transaction.state.log.num.partitions': intKey({
    defaultValue: 50,
    min: 1,
    doc: 'The number of partitions of __transaction_state. Do not change it once the topic exists.'
  }),
  'transaction.state.log.replication.factor': shortKey({
    defaultValue: 3,
    min: 1,
    doc: 'The number of replicas of __transaction_state. The topic is created when this many brokers are alive.'
  }),
  'transaction.state.log.segment.bytes': intKey({
    defaultValue: 104_857_600,
    min: 1,
    doc: 'The segment.bytes of __transaction_state.'
  }),
  'transaction.state.log.min.isr': intKey({
    defaultValue: 2,
    min: 1,
    doc: 'The min.insync.replicas of __transaction_state.'
  })
})
