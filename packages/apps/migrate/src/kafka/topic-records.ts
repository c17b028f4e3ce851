import { NO_BROKER } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import type { Reader } from '@gregor/protocol'
import { idsOf, listOf, readTags } from './fields.ts'
import { configKey, type KafkaImage, type KafkaPartition } from './kafka-image.ts'

export function addTopic({ topics }: KafkaImage, reader: Reader): void {
  const [name, id] = [reader.compactString(), reader.uuid()]
  topics.set(id, { id, name, partitions: [] })
}

export function removeTopic({ topics, configs }: KafkaImage, reader: Reader): void {
  const topic = topics.get(reader.uuid())
  if (topic === undefined) return
  topics.delete(topic.id)
  configs.delete(configKey(ConfigResourceType.topic, topic.name))
}

export function addPartition({ topics }: KafkaImage, reader: Reader, version: number): void {
  const [index, topic] = [reader.int32(), topics.get(reader.uuid())]
  if (topic === undefined) throw new Error('a partition record refers to an unknown topic')
  const lists = { replicas: idsOf(reader), isr: idsOf(reader), removing: idsOf(reader), adding: idsOf(reader) }
  const leader = reader.int32()
  const epochs = { leaderEpoch: reader.int32(), partitionEpoch: reader.int32() }
  const partition: KafkaPartition = { ...lists, ...epochs, leader, lastLeader: leader, elr: [], lastKnownElr: [] }
  if (version >= 1) listOf(reader, () => reader.uuid()) // Directories
  readTags(reader, { 1: () => (partition.elr = idsOf(reader)), 2: () => (partition.lastKnownElr = idsOf(reader)) })
  topic.partitions[index] = partition
}

/** The record contains only the fields that changed. It does not contain the epochs. */
export function changePartition({ topics }: KafkaImage, reader: Reader): void {
  const index = reader.int32()
  const partition = topics.get(reader.uuid())?.partitions[index]
  if (partition === undefined) throw new Error('a partition change record refers to an unknown partition')
  partition.partitionEpoch++
  readTags(reader, {
    0: () => (partition.isr = idsOf(reader)),
    1: () => {
      partition.leader = reader.int32()
      partition.leaderEpoch++
      if (partition.leader !== NO_BROKER) partition.lastLeader = partition.leader
    },
    2: () => (partition.replicas = idsOf(reader)),
    3: () => (partition.removing = idsOf(reader)),
    4: () => (partition.adding = idsOf(reader)),
    6: () => (partition.elr = idsOf(reader)),
    7: () => (partition.lastKnownElr = idsOf(reader))
  })
}

/** Clears the ELR after `min.insync.replicas` has changed (KIP-966). An empty topic name means all topics. */
export function clearElr({ topics }: KafkaImage, reader: Reader): void {
  const name = reader.compactString()
  for (const topic of topics.values()) {
    if (name !== '' && name !== topic.name) continue
    for (const partition of topic.partitions) {
      if (partition.elr.length + partition.lastKnownElr.length === 0) continue
      partition.elr = partition.lastKnownElr = []
      partition.partitionEpoch++
    }
  }
}
