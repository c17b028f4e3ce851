import { sentence, sizeText } from '@gregor/base/format'
import * as s from '../schema.ts'
import type { LeaderTier, TierReports } from '../tier/tier-reports.ts'
import { tierSentences, troubleText } from '../tier/tier-text.ts'
import { tierTroubles } from '../tier/troubles.ts'
import type { PartitionFacts, ReplicaFacts } from './partition-facts.ts'

const leaderTier: s.Schema<LeaderTier> = {
  type: 'object',
  description: "The leader's report, in the same format as the result of `tier describe`."
}

export const tierVerdict = s.object({
  report: s.nullable(leaderTier),
  troubles: s.array(s.string(), 'Short descriptions such as `uploads fail`.'),
  sentences: s.array(s.string()),
  todo: s.array(s.string())
})

type TierVerdict = s.Infer<typeof tierVerdict>

export function judgeTier({ partitions, missing }: TierReports, replicas: PartitionFacts['replicas']): TierVerdict {
  const [report] = partitions
  if (report === undefined) {
    const why = (missing[0] ?? 'no leader has reported it').replace(/\.$/, '')
    return { report: null, troubles: [], sentences: [`The state of tiered storage is unknown: ${why}.`], todo: [] }
  }
  const troubles = tierTroubles(partitions)
  const causes = troubles.map((trouble) => sentence(troubleText(trouble)))
  const disksFill = troubles.length > 0 && report.toUpload.sinceMs !== undefined
  return {
    report,
    troubles: troubles.map(({ what }) => what),
    sentences: [...tierSentences(report), ...causes, ...(disksFill ? freeSpaceSentence(replicas) : [])],
    todo: [...new Set(troubles.map(({ todo }) => todo))]
  }
}

function freeSpaceSentence(replicas: ReadonlyMap<number, ReplicaFacts>): string[] {
  const disks = [...replicas].flatMap(([broker, { freeBytes }]) =>
    freeBytes === undefined ? [] : { broker, freeBytes }
  )
  const [least] = disks.toSorted((a, b) => a.freeBytes - b.freeBytes)
  if (least === undefined) return []
  return [
    `Replicas keep these segments until the upload is complete. The fullest of their disks, on broker ${least.broker}, has ${sizeText(least.freeBytes)} free.`
  ]
}
