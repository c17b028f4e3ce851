import { deadLetterTopicKey, offsetResetKey, priorityKey, type Queue, type Settings } from '@gregor/admin/queues'
import { duration } from '@gregor/base/format'
import { InvalidInputError } from '@gregor/client'

/** What the user has named. Lengths of time are in milliseconds. */
export interface QueueChoices {
  readonly tries?: number
  readonly lock?: number
  readonly backoff?: number
  readonly backoffMax?: number
  readonly backoffMode?: string
  readonly order?: string
  readonly priority?: readonly string[] | false
  readonly deadLetters?: string | false
}

type Values = Readonly<Record<string, string>>

const keys = {
  tries: 'share.delivery.count.limit',
  lock: 'share.record.lock.duration.ms',
  backoff: 'share.release.backoff.ms',
  backoffMax: 'share.release.backoff.max.ms',
  backoffMode: 'share.release.backoff.mode',
  order: 'share.ordering',
  priority: priorityKey,
  deadLetters: deadLetterTopicKey
} as const satisfies Record<keyof QueueChoices, string>

const copyKey = 'errors.deadletterqueue.copy.record.enable'

/** The configs to set: what the user has named, and what suits a queue better than Kafka's defaults where nothing is set. */
export function changesOf(before: Settings, choices: QueueChoices, deadLetterTopic: string): Values {
  const suitable = {
    [offsetResetKey]: 'earliest',
    // Any worker that is free can take any job.
    'share.assignment': 'all',
    [keys.backoffMode]: 'exponential',
    [keys.deadLetters]: deadLetterTopic,
    [copyKey]: 'true'
  }
  const unset = Object.entries(suitable).filter(([key]) => before.has(key) && before.get(key)!.source !== 'group')
  const wanted = { ...Object.fromEntries(unset), ...namedIn(choices) }
  const mode = wanted[keys.backoffMode] ?? before.get(keys.backoffMode)?.value
  if (mode === 'none' && (choices.backoff ?? choices.backoffMax) !== undefined)
    throw new InvalidInputError('this queue makes no pauses: add --backoff-mode fixed, linear or exponential')
  const longestMs = Number(wanted[keys.backoffMax] ?? before.get(keys.backoffMax)?.value)
  if (choices.backoff !== undefined && choices.backoff > longestMs)
    throw new InvalidInputError(
      `--backoff is more than the longest pause, ${duration(longestMs)}: raise that with --backoff-max`
    )
  const isInForce = ([key, value]: [string, string]): boolean =>
    before.get(key)?.source === 'group' && (before.get(key)!.value ?? '') === value
  return Object.fromEntries(Object.entries(wanted).filter((entry) => !isInForce(entry)))
}

function namedIn(choices: QueueChoices): Values {
  const named = Object.entries(keys).flatMap(([option, key]) => {
    const choice = choices[option as keyof QueueChoices]
    return choice === undefined ? [] : [[key, choice === false ? '' : String(choice)] as const]
  })
  return Object.fromEntries(named)
}

/** How a queue with these configs behaves. */
export function settingsText({ group, topics }: Queue, values: Values): string {
  const deadLetters = values[keys.deadLetters]
  const copies = values[copyKey] === 'true' ? 'with' : 'without'
  const rows = [
    ['topics', topics.join(', ')],
    ['tries', values[keys.tries]],
    ['lock', duration(Number(values[keys.lock]))],
    ['backoff', backoffText(values)],
    ['order', values[keys.order] === 'key' ? 'by key' : 'none'],
    ['priority', values[keys.priority]?.replaceAll(',', ', ') || 'none'],
    ['dead letters', deadLetters ? `${deadLetters}, ${copies} a copy of the job` : 'none: what is given up is dropped']
  ] as const
  return [`Queue ${group}`, ...rows.map(([name, text]) => `  ${name.padEnd(14)}${text}`)].join('\n')
}

function backoffText(values: Values): string {
  const mode = values[keys.backoffMode] ?? 'none'
  if (mode === 'none') return mode
  const first = duration(Number(values[keys.backoff]))
  return mode === 'fixed' ? first : `${mode}, from ${first} up to ${duration(Number(values[keys.backoffMax]))}`
}
