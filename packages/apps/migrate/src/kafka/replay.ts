import { attributesOf, isControl, Reader, recordsOf } from '@gregor/protocol'
import { refuse } from '../refusal.ts'
import { changeBroker, registerBroker, setFenced, setVoters } from './broker-records.ts'
import { KafkaImage } from './kafka-image.ts'
import { addAcl, removeCredential, setConfig, setCredential, setQuota, setToken } from './setting-records.ts'
import { addPartition, addTopic, changePartition, clearElr, removeTopic } from './topic-records.ts'

type Apply = (image: KafkaImage, reader: Reader, version: number) => unknown

const nothing: Apply = () => {}
/** ZooKeeper migration states in which the cluster still depends on ZooKeeper (KIP-866). */
const zooKeeperStates = [1, 2]

/** Maps the API key of each Kafka metadata record type to its newest version (as of Kafka 4.4) and its handler. */
const recordTypes: Readonly<Record<number, readonly [versionMax: number, apply: Apply]>> = {
  0: [4, registerBroker],
  1: [0, (image, reader) => image.brokers.delete(reader.int32())],
  2: [0, addTopic],
  3: [2, addPartition],
  4: [0, setConfig],
  5: [2, changePartition],
  7: [0, (image, reader) => setFenced(image, reader, true)],
  8: [0, (image, reader) => setFenced(image, reader, false)],
  9: [0, removeTopic],
  10: [0, setToken],
  11: [0, setCredential],
  12: [0, (image, reader) => image.features.set(reader.compactString(), reader.int16())],
  14: [0, setQuota],
  15: [0, setProducerIds],
  17: [3, changeBroker],
  18: [0, addAcl],
  19: [0, (image, reader) => image.acls.delete(reader.uuid())],
  20: [0, nothing], // NoOp
  21: [0, (image, reader) => (image.isLeavingZooKeeper = zooKeeperStates.includes(reader.int8()))],
  22: [0, removeCredential],
  26: [0, (image, reader) => image.tokens.delete(reader.compactString())],
  27: [0, nothing], // RegisterController
  28: [0, clearElr],
  29: [0, nothing] // UnregisterController
}

/** The record types that mark the boundaries of a multi-batch metadata transaction (KIP-868). */
const transaction = { begin: 23, end: 24, abort: 25 }
const control = { snapshotFooter: 4, voters: 6 }
const BATCH_BYTES_MAX = 64 * 1024 * 1024

function setProducerIds(image: KafkaImage, reader: Reader): void {
  reader.int32() // BrokerId
  reader.int64() // BrokerEpoch
  image.nextProducerId = reader.int64()
}

/** Applies the batches from a snapshot, and then the batches from the log. An unfinished transaction has no effect. */
export class MetadataReplay {
  readonly image = new KafkaImage()
  hasSeenFooter = false
  #held: (() => unknown)[] | undefined

  /** Skips records below `fromOffset`. Throws if a record is malformed. */
  batch(buffer: Buffer, at: number, fromOffset = 0): void {
    const isOfQuorum = isControl(attributesOf(buffer, at))
    for (const { offset, key, value } of recordsOf(buffer, { at, decompressedBytesMax: BATCH_BYTES_MAX })) {
      if (offset < fromOffset || value === null) continue
      if (isOfQuorum) this.#control(key!.readInt16BE(2), new Reader(value))
      else this.#record(new Reader(value))
    }
  }

  #control(type: number, reader: Reader): void {
    if (type === control.voters) setVoters(this.image, reader)
    if (type === control.snapshotFooter) this.hasSeenFooter = true
  }

  #record(reader: Reader): void {
    reader.uvarint() // Frame version
    const [key, version] = [reader.uvarint(), reader.uvarint()]
    if (key === transaction.begin) {
      this.#held = []
    } else if (key === transaction.end || key === transaction.abort) {
      if (key === transaction.end) for (const change of this.#held ?? []) change()
      this.#held = undefined
    } else {
      const [versionMax, apply] = recordTypes[key] ?? [-1, nothing]
      if (version > versionMax) {
        refuse(
          `Kafka's metadata has a record of type ${key}, version ${version}, which is newer than Kafka 4.4. Use a newer version of Gregor`
        )
      }
      if (this.#held === undefined) apply(this.image, reader, version)
      else this.#held.push(() => apply(this.image, reader, version))
    }
  }
}
