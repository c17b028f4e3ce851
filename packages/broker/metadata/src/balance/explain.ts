import { sizeText } from '@gregor/base'
import { DISK_USE_MAX } from './broker-load.ts'
import type { Move, MoveReason, Resource, Unplaceable } from './cluster.ts'
import type { UnevenSite } from './uneven-sites.ts'

const resourceNames: Record<Resource, string> = { replicas: 'replicas', bytes: 'data', rate: 'writes' }

/**
 * Describes a move. For example: `orders-3 (2.1 GiB) from broker 1 to 4: broker 1 has 133 % of its fair share of
 * replicas, while broker 4 is empty`.
 */
export function explainMove({ partition, from, to, reason }: Move): string {
  const { bytes, copyBytes = bytes } = partition
  const size = copyBytes < bytes ? `${sizeText(bytes)}, ${sizeText(copyBytes)} to copy` : sizeText(bytes)
  const name = `${partition.topic}-${partition.partition} (${size})`
  return `${name} from broker ${from} to ${to}: ${why(reason, from, to)}`
}

function why(reason: MoveReason, from: number, to: number): string {
  switch (reason.kind) {
    case 'leaving':
      return `broker ${from} is leaving`
    case 'sites':
      return 'its replicas can be spread over more sites'
    case 'leader racks':
      return `broker ${to} is a better leader according to gregor.leader.racks`
    case 'racks':
      return 'its replicas can be spread over more racks'
    case 'hosts':
      return `another of its replicas is also on ${reason.host ?? 'the same host'}`
    case 'disk':
      return `the disks of broker ${from} are ${percent(reason.used)} full`
    case 'balance': {
      const target = reason.isEmpty ? 'is empty' : `has ${percent(reason.to)}`
      return `broker ${from} has ${percent(reason.from)} of its fair share of ${resourceNames[reason.resource]}, while broker ${to} ${target}`
    }
  }
}

export function explainUnplaceable({ partition, reason }: Unplaceable): string {
  const name = `${partition.topic}-${partition.partition} (${sizeText(partition.bytes)})`
  switch (reason.kind) {
    case 'brokers':
      return `${name} has ${partition.replicas.length} replicas, but only ${reason.liveBrokers} other brokers accept replicas`
    case 'sites':
      return `${name} would be in fewer sites${reason.site === undefined ? '' : `: no other broker in site ${reason.site} can take it`}`
    case 'racks':
      return `${name} would be in fewer racks${reason.rack === undefined ? '' : `: no other broker in rack ${reason.rack} can take it`}`
    case 'hosts':
      return `${name} would be on fewer hosts${reason.host === undefined ? '' : `: no other broker on host ${reason.host} can take it`}`
    case 'disk':
      return `${name} does not fit on any other broker: none can take more than ${sizeText(reason.spaceBytes)} without exceeding the disk usage limit of ${percent(DISK_USE_MAX)}`
  }
}

export function explainUnevenSite({ site, rack, host, brokers, load, bound }: UnevenSite): string {
  const members = brokers.length === 1 ? '1 broker' : `${brokers.length} brokers`
  const [who, where] =
    site !== undefined
      ? [`Site ${site} (${members})`, 'in as many sites']
      : rack !== undefined
        ? [`Rack ${rack} (${members})`, 'in as many racks']
        : host !== undefined
          ? [`Host ${host} (${members})`, 'on as many hosts']
          : [`Broker ${brokers.join()}`, 'in as many racks']
  return `${who} always has at ${bound} ${percent(load)} of its fair share, because the replicas of a partition are ${where} as possible`
}

function percent(part: number): string {
  return `${Math.round(part * 100)} %`
}
