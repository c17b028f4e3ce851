import { brokerKey, parseConfigValue } from '@gregor/config'

interface Tolerance {
  /** The consequence that the warning describes. */
  readonly effect: string
  /** Selects the values that are tolerated. By default, all values are. */
  readonly applies?: (text: string) => boolean
  /** Returns the part of the value that still takes effect. By default, the whole value is ignored. */
  readonly keep?: (text: string) => string
}

const noLimit: Tolerance = { effect: 'there is no limit', applies: (text) => Number(text) <= 0 }
const tooManyReplicas: Tolerance = { effect: 'the default is used', applies: (text) => Number(text) >= 2 ** 15 }
const overrides = 'max.connections.per.ip.overrides'

const isAllowed = (name: string, text: string): boolean => parseConfigValue(brokerKey(name)!, text).ok

/**
 * Values that Gregor cannot use, even though Kafka or Gregor 0.1.0 accepts them. None of them affects
 * security, so they cause a warning instead of a startup failure.
 */
const tolerances = new Map<string, Tolerance>([
  ['replica.selector.class', { effect: 'Gregor cannot load Java classes, so consumers read from the leader' }],
  ['group.share.assignors', { effect: 'Gregor cannot load Java classes, so share groups use the simple assignor' }],
  ['group.streams.assignors', { effect: 'Gregor cannot load Java classes, so streams groups use the sticky assignor' }],
  ['log.cleaner.io.max.bytes.per.second', noLimit],
  ['leader.replication.throttled.rate', noLimit],
  ['follower.replication.throttled.rate', noLimit],
  ['replica.alter.log.dirs.io.max.bytes.per.second', noLimit],
  ['compression.gzip.level', { effect: 'the default is used', applies: (text) => Number(text) === 0 }],
  ['offsets.topic.replication.factor', tooManyReplicas],
  ['transaction.state.log.replication.factor', tooManyReplicas],
  [
    overrides,
    {
      effect: 'only the entries with an IP address apply, because host names are not resolved',
      applies: (text) => text.split(',').every((entry) => /^$|:\s*\d+$/.test(entry.trim())),
      keep: (text) =>
        text
          .split(',')
          .map((entry) => entry.replaceAll(/[\s[\]]/g, ''))
          .filter((entry) => entry !== '' && isAllowed(overrides, entry))
          .join(',')
    }
  ]
])

/** Returns a replacement value and a warning. Returns undefined if the value is valid or cannot be tolerated. */
export function toleratedValue(
  name: string,
  text: string
): { readonly kept: string | undefined; readonly warning: string } | undefined {
  const tolerance = tolerances.get(name)
  if (tolerance === undefined || isAllowed(name, text) || tolerance.applies?.(text) === false) return undefined
  return { kept: tolerance.keep?.(text), warning: `${name}=${text} is not supported: ${tolerance.effect}` }
}

/** Whether a key matters only on a node that uses TLS, SASL or an authorizer. */
export const isSecurityKey = (name: string): boolean =>
  /^(?:listener\.name\..*\.)?(?:ssl\.|sasl\.|delegation\.token\.|connections\.max\.reauth\.ms|connection\.failed\.auth|super\.users|allow\.everyone)/.test(
    name
  )
