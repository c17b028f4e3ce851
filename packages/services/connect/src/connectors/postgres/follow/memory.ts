import { groupBy } from '@gregor/base'
import type { Config } from '../../../kit/index.ts'
import type { PublishedTable } from '../plan.ts'
import type { Publication } from '../publication.ts'
import type { TableEntry } from '../reads/entries.ts'
import { publicationNameOf } from '../settings.ts'
import type { Fingerprint } from './fingerprint.ts'
import { plainTopicOf } from './topics.ts'

export const fingerprintsOf = (entries: Iterable<TableEntry>): Map<number, Fingerprint> =>
  new Map(
    [...entries].flatMap(({ oid, fingerprint }) => (fingerprint ? [[oid, JSON.parse(fingerprint) as Fingerprint]] : []))
  )

/** PostgreSQL 18 skips the changes that were made while a publication did not exist, and older versions fail at them. */
export function publicationLoss(
  config: Config,
  publication: Publication | undefined,
  fingerprints: ReadonlyMap<number, Fingerprint>
): string | undefined {
  const name = publicationNameOf(config)
  if (!publication) return `The publication ${name} no longer exists, so changes are lost.`
  const isOther = ({ publication: known }: Fingerprint) => known?.name === name && known.oid !== publication.oid
  return [...fingerprints.values()].some(isOther)
    ? `The publication ${name} was dropped and created again, so the changes in between are lost.`
    : undefined
}

/** Returns the tables whose topics are incomplete if a connector that kept no fingerprints has written them. */
export function incompleteBefore(config: Config, tables: readonly PublishedTable[]): PublishedTable[] {
  const byTopic = groupBy(tables, (table) => plainTopicOf(config.string('topic.prefix'), table))
  const hasGenerated = ({ layout }: PublishedTable) =>
    layout.columns.some(({ generation, isCaptured }) => generation && isCaptured)
  return [...byTopic.values()].flatMap((sharing) => (sharing.length > 1 ? sharing : sharing.filter(hasGenerated)))
}
