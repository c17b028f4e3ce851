import { sizeText } from '@gregor/base'
import { roughly } from '@gregor/base/format'
import type { BrokerDir } from '../brokers/answers.ts'
import { fullInMs } from '../vitals/history.ts'
import type { Vitals } from '../vitals/vitals.ts'
import { brokerSubject, type Finding, unknown, type Verdict, verdict } from './conditions.ts'

const SOON_MS = 6 * 3_600_000
const YEAR_MS = 365 * 86_400_000

interface Disk extends BrokerDir {
  readonly broker: number
  readonly leftMs: number
}

export function checkDisks(vitals: readonly Vitals[]): Verdict {
  const disks = vitals.flatMap((own) =>
    own.dirs.map((dir): Disk => ({ ...dir, broker: own.id, leftMs: fullInMs(own, dir.path) ?? Infinity }))
  )
  const findings = disks.flatMap((disk): Finding[] => {
    const trouble = troubleOf(disk)
    return trouble === undefined
      ? []
      : [{ ...trouble, of: `${disk.broker} ${disk.path}`, subjects: [brokerSubject(disk.broker)] }]
  })
  const free = disks.flatMap(({ freeBytes }) => freeBytes ?? [])
  if (free.length === 0) return unknown('Disks', 'No broker has told its free room', findings)
  const leftMs = Math.min(...disks.map((disk) => disk.leftMs))
  const forecast = leftMs < YEAR_MS ? `, room for ${roughly(leftMs)}` : ''
  return verdict(
    'Disks',
    findings,
    `${sizeText(Math.min(...free))} free${free.length > 1 ? ' on the fullest' : ''}${forecast}`
  )
}

function troubleOf({ broker, path, failure, isShort, freeBytes, leftMs }: Disk): Omit<Finding, 'subjects'> | undefined {
  if (failure !== null) {
    return {
      condition: 'log-dir-offline',
      title: `A log dir of broker ${broker} is offline`,
      detail: `\`${path}\` failed: ${failure}`
    }
  }
  const free = `\`${path}\` has ${sizeText(freeBytes ?? 0)} free`
  if (isShort) {
    const title = `Broker ${broker} refuses records because a log dir is nearly full`
    return { condition: 'disk-short', title, detail: `${free}, less than \`log.dir.reserved.bytes\`.` }
  }
  if (leftMs >= SOON_MS) return undefined
  const title = `A log dir of broker ${broker} will be full in ${roughly(leftMs)}`
  return { condition: 'disk-fills', title, detail: `${free}. The time is estimated from the last hour.` }
}
