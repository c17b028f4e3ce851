import type { Address } from '@gregor/client'
import type { TierReport } from '@gregor/tier'
import type { Session } from '../session.ts'
import type { ConfigEntry } from '../configs/resources.ts'
import { urlWith } from '../admin-port.ts'
import { askLeaders, type LeaderReports } from '../leader-reports.ts'

/** What the leader of a tiered partition says about it. */
export interface LeaderTier extends TierReport {
  readonly leader: number
  /** The leader's time, by which the other times count. */
  readonly atMs: number
}

export interface TierReports extends LeaderReports<LeaderTier> {
  /** Brokers that could not use the bucket since their start. */
  readonly withoutBucket: readonly { readonly broker: number; readonly message: string }[]
}

/** Without a topic all brokers are asked, else its leaders. */
export interface TierQuestion {
  readonly topic?: string | undefined
  readonly partition?: number | undefined
}

export const tierPath = '/tier'

export const tierUrl = ({ topic, partition }: TierQuestion): string => urlWith(tierPath, { topic, partition })

export async function tierReports(session: Session, question: TierQuestion, admin?: Address): Promise<TierReports> {
  return { withoutBucket: [], ...(await askLeaders<TierReports>(session, tierUrl(question), admin)) }
}

export const isTieredBy = (configs: readonly ConfigEntry[]): boolean =>
  configs.some(({ name, value }) => name === 'remote.storage.enable' && value === 'true')

/** Of one replica of each partition. */
export interface TierSizes {
  readonly localBytes: number
  /** Null until all leaders have listed the bucket. */
  readonly remoteBytes: number | null
  /** Of closed segments. */
  readonly toUploadBytes: number
}

export function tierSizes(reports: readonly TierReport[]): TierSizes {
  const sum = (bytesOf: (report: TierReport) => number): number =>
    reports.reduce((bytes, report) => bytes + bytesOf(report), 0)
  return {
    localBytes: sum(({ localBytes }) => localBytes),
    remoteBytes: reports.every(({ remote }) => remote !== undefined) ? sum(({ remote }) => remote!.bytes) : null,
    toUploadBytes: sum(({ toUpload }) => toUpload.bytes)
  }
}
