import { roughly, sizeText } from '@gregor/base/format'
import { RESUME_MARGIN_PERCENT } from '@gregor/config'
import { brokerSubject, type CheckResult, type Observation } from './check.ts'
import { unprobed, vitalsOf } from './check-brokers.ts'
import { type ConditionId, thresholdOf } from './conditions.ts'
import { diskCapacity } from './disk-capacity.ts'
import type { Facts } from './facts.ts'
import { fullInMs } from './history.ts'

const YEAR_MS = 365 * 86_400_000
const freeSpace =
  'lower retention.ms or retention.bytes on large topics, delete topics, move replicas, or increase the size of the disk'
/** Brokers report the same state for a low reserve and for a write that has failed for lack of space. */
const resumeCondition = `to resume, writes need ${RESUME_MARGIN_PERCENT}% more than \`log.dir.reserved.bytes\`, free inodes and enough quota`

function disksOf(facts: Facts) {
  return facts.brokers.flatMap(({ id: broker, probe }) => {
    const vitals = vitalsOf(facts, broker)
    return (probe.value?.dirs ?? []).map((dir) => {
      const { failure, isShort, usedBytes } = vitals?.dirs.find(({ path }) => path === dir.path) ?? {}
      const leftMs = (vitals && fullInMs(vitals, dir.path)) ?? Infinity
      return { ...dir, broker, failure, isShort, usedBytes, leftMs }
    })
  })
}

export function checkDisks(facts: Facts): CheckResult {
  const disks = disksOf(facts)
  const freeBytes = Math.min(...disks.map(({ usableBytes }) => usableBytes ?? Infinity))
  const leftMs = Math.min(...disks.map((disk) => disk.leftMs))
  return {
    summary: `at least ${sizeText(freeBytes)} free${leftMs < YEAR_MS ? `, enough for ${roughly(leftMs)}` : ''}`,
    observations: disks.map(worstOf),
    unknown: unprobed(facts) ?? (freeBytes === Infinity ? 'no broker has reported free disk space' : undefined)
  }
}

function worstOf(disk: ReturnType<typeof disksOf>[number]): Observation | false {
  const { broker, path, offline, failure, isShort, usableBytes, usedBytes, totalBytes, leftMs } = disk
  const found = (condition: ConditionId, state: string, detail: string, todo = freeSpace): Observation => {
    const title = `a log directory of broker ${broker} ${state}`
    return { condition, key: `${broker} ${path}`, title, detail, todo, subjects: [brokerSubject(broker)] }
  }
  const replace = `check broker ${broker}'s disk and logs, then restart the broker`
  if (offline) return found('log-dir-offline', 'is offline', `${path} failed${failure ? ` (${failure})` : ''}`, replace)
  if (usableBytes === null) return false
  const free = `${path} has ${sizeText(usableBytes)} free${totalBytes === null ? '' : ` of ${sizeText(totalBytes)}`}`
  if (isShort) return found('disk-short', 'rejects records', `${free}; ${resumeCondition}`)
  if (usableBytes < thresholdOf('disk-low') * 2 ** 30) return found('disk-low', 'is low on space', free)
  const capacityBytes = diskCapacity({ freeBytes: usableBytes, usedBytes, totalBytes: totalBytes ?? 0 })
  if (usableBytes * 100 < thresholdOf('disk-nearly-full') * capacityBytes)
    return found('disk-nearly-full', 'is nearly full', free)
  const isFilling = leftMs < thresholdOf('disk-fills') * 3_600_000
  return isFilling && found('disk-fills', `will be full in ${roughly(leftMs)}`, free)
}
