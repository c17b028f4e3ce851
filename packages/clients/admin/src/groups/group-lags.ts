import { atBrokers, type Cluster, type Connection } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { offsetsOfGroups } from './committed.ts'
import { lagInRecords, logEnds, type PartitionLag, totalLag } from './lag.ts'
import { offsetsOfShareGroups } from './share-offsets.ts'

interface Coordinated {
  readonly id: string
  readonly type: string
  readonly coordinator: number
}

type Lags = readonly Pick<PartitionLag, 'lag'>[]

/** The lag of each group that has offsets, where it is known for all its partitions. */
export async function lagsOfGroups(cluster: Cluster, groups: readonly Coordinated[]): Promise<Map<string, number>> {
  const ask = async <Answer extends { readonly errorCode: number }>(
    wanted: readonly Coordinated[],
    offsetsOf: (coordinator: Connection, ids: readonly string[]) => Promise<Answer[]>
  ): Promise<Answer[]> => {
    const { found } = await atBrokers(cluster, async (broker) => {
      const ids = wanted.filter(({ coordinator }) => coordinator === broker).map(({ id }) => id)
      return ids.length === 0 ? [] : offsetsOf(await cluster.broker(broker), ids)
    })
    return found.filter(({ errorCode }) => errorCode === ErrorCode.NONE)
  }
  const shared = await ask(
    groups.filter(({ type }) => type === 'share'),
    offsetsOfShareGroups
  )
  const committed = await ask(
    groups.filter(({ type }) => type !== 'share'),
    offsetsOfGroups
  )
  const ends = await logEnds(
    cluster,
    committed.flatMap(({ offsets }) => offsets)
  )
  const lags: (readonly [string, Lags])[] = [
    ...shared.map(({ group, offsets }) => [group, offsets] as const),
    ...committed.map(({ group, offsets }) => [group, offsets.map((offset) => lagInRecords(offset, ends))] as const)
  ]
  return new Map(lags.filter(([, of]) => areKnown(of)).map(([group, of]) => [group, totalLag(of)]))
}

const areKnown = (lags: Lags): boolean => lags.length > 0 && lags.every(({ lag }) => lag !== null)
