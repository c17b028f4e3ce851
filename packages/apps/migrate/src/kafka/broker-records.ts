import { securityProtocols } from '@gregor/config'
import type { Reader } from '@gregor/protocol'
import { readTags, structsOf } from './fields.ts'
import { type KafkaImage, partitionsWhere } from './kafka-image.ts'

function endpointOf(reader: Reader) {
  return { name: reader.compactString(), host: reader.compactString(), port: reader.uint16() }
}

export function registerBroker(image: KafkaImage, reader: Reader, version: number): void {
  const id = reader.int32()
  if (version >= 2) reader.bool() // IsMigratingZkBroker
  const [incarnationId, epoch] = [reader.uuid(), reader.int64()]
  const endpoints = structsOf(reader, () => ({
    ...endpointOf(reader),
    securityProtocol: securityProtocols[reader.int16()] ?? 'PLAINTEXT'
  }))
  structsOf(reader, () => [reader.compactString(), reader.int16(), reader.int16()]) // Features
  const rack = reader.compactNullableString() ?? undefined
  const fenced = reader.bool()
  const isShuttingDown = version >= 1 && reader.bool()
  image.brokers.set(id, { id, incarnationId, epoch, endpoints, rack, fenced, isShuttingDown, lagging: [] })
}

export function changeBroker(image: KafkaImage, reader: Reader): void {
  const broker = image.brokers.get(reader.int32())
  if (broker === undefined) return
  reader.int64() // BrokerEpoch
  readTags(reader, {
    0: () => (broker.fenced = reader.int8() === 1),
    1: () => {
      broker.isShuttingDown = true
      broker.lagging = partitionsWhere(
        image,
        ({ replicas, isr }) => replicas.includes(broker.id) && !isr.includes(broker.id)
      )
    }
  })
}

export function setFenced(image: KafkaImage, reader: Reader, fenced: boolean): void {
  const broker = image.brokers.get(reader.int32())
  if (broker !== undefined) broker.fenced = fenced
}

/** Applies a voters control record (KIP-853). */
export function setVoters(image: KafkaImage, reader: Reader): void {
  reader.int16() // Version
  image.voters = structsOf(reader, () => {
    const id = reader.int32()
    reader.uuid() // VoterDirectoryId
    const endpoints = structsOf(reader, () => endpointOf(reader))
    reader.int32() // KRaftVersionFeature (minimum and maximum)
    reader.skipTaggedFields()
    return { id, endpoints }
  })
}
