import { coordinatorVersion, featureRecord, features, gregorVersion, type MetadataRecord } from '@gregor/metadata'
import type { Findings } from '../findings.ts'
import type { KafkaImage } from '../kafka/kafka-image.ts'
import { isMoving } from './import-partition.ts'

/** The last `metadata.version` of Kafka 4.4. */
const METADATA_VERSION_MAX = 33
/** Clients and stored records depend on these features. All other features have only one level in Gregor. */
const imported = ['share.version', 'streams.version', 'transaction.version']
/** The `gregor.version` level that enables partition reassignment. */
const MOVES_LEVEL = 2

/** Returns the feature levels (KIP-584) for the migrated cluster. */
export function importFeatures(image: KafkaImage, findings: Findings): MetadataRecord[] {
  for (const [name, level] of image.features) {
    const known = features.find((feature) => feature.name === name)
    if (level > (name === 'metadata.version' ? METADATA_VERSION_MAX : (known?.maxLevel ?? 0))) {
      findings.obstacle(
        `The cluster uses ${name} ${level}, which is newer than Kafka 4.4. Use a newer version of Gregor`
      )
    }
  }
  if (image.isLeavingZooKeeper)
    findings.obstacle('The cluster still depends on ZooKeeper. Finish its migration to KRaft first')
  const records = features
    .filter(({ name }) => imported.includes(name))
    .map((feature) => featureRecord(feature, image.features.get(feature.name) ?? 0))
  // Records in the internal topics stay in the partitions that Kafka wrote them to.
  records.push(featureRecord(coordinatorVersion, 1))
  const hasMoves = [...image.topics.values()].some(({ partitions }) => partitions.some(isMoving))
  return hasMoves ? [...records, featureRecord(gregorVersion, MOVES_LEVEL)] : records
}
