import { duration } from '@gregor/base/format'
import { InvalidInputError } from '@gregor/client'
import * as s from '../schema.ts'
import { deadLetterTopicKey, isolationKey, offsetResetKey, priorityKey, type Settings } from './queue.ts'

const milliseconds = (description: string) => s.optional(s.integer(description, { min: 1, max: s.INT32_MAX }))

export const choiceFields = {
  tries: s.optional(s.integer('The maximum number of delivery attempts for a message.', { min: 1 })),
  lockMs: milliseconds('How long a message stays locked if its worker stops responding.'),
  backoffMs: milliseconds('The backoff before the second attempt.'),
  backoffMaxMs: milliseconds('The maximum backoff.'),
  backoffMode: s.optional(
    s.oneOf(['none', 'fixed', 'linear', 'exponential'], 'How the backoff grows. Default for a new queue: exponential.')
  ),
  order: s.optional(
    s.oneOf(['none', 'key'], 'If set to `key`, a message waits until earlier messages with the same key are done.')
  ),
  priority: s.optional(
    s.array(
      s.name(),
      'The topics to deliver from first, ordered from most to least urgent. An empty list removes the priorities.'
    )
  ),
  deadLetters: s.optional(
    s.string('The dead-letter topic, or an empty string to drop failed messages. Default for a new queue: dlq.GROUP.')
  )
}

export type QueueChoices = s.ObjectOf<typeof choiceFields>

type Values = Readonly<Record<string, string>>

export const queueKeys = {
  tries: 'share.delivery.count.limit',
  lockMs: 'share.record.lock.duration.ms',
  backoffMs: 'share.release.backoff.ms',
  backoffMaxMs: 'share.release.backoff.max.ms',
  backoffMode: 'share.release.backoff.mode',
  order: 'share.ordering',
  priority: priorityKey,
  deadLetters: deadLetterTopicKey
} as const satisfies Record<keyof QueueChoices, string>

export const copyKey = 'errors.deadletterqueue.copy.record.enable'

/** Returns the configs that the user chose, plus a queue-friendly default for each config that the group lacks. */
export function changesOf(before: Settings, choices: QueueChoices, deadLetterTopic: string): Values {
  // A queue that is already set up keeps its isolation level, because switching to read_committed would let an open
  // transaction block the queue.
  const isSetUp = before.get(copyKey)?.source === 'group' && before.get('share.assignment')?.source === 'group'
  const suitable = {
    ...(isSetUp ? {} : { [isolationKey]: 'read_committed' }),
    [offsetResetKey]: 'earliest',
    // Any idle worker can take any message.
    'share.assignment': 'all',
    [queueKeys.backoffMode]: 'exponential',
    [queueKeys.deadLetters]: deadLetterTopic,
    [copyKey]: 'true'
  }
  const unset = Object.entries(suitable).filter(([key]) => before.has(key) && before.get(key)!.source !== 'group')
  const wanted: Record<string, string> = Object.fromEntries(unset)
  for (const [option, key] of Object.entries(queueKeys)) {
    const choice = choices[option as keyof QueueChoices]
    if (choice !== undefined) wanted[key] = String(choice)
  }
  const mode = wanted[queueKeys.backoffMode] ?? before.get(queueKeys.backoffMode)?.value
  if (mode === 'none' && (choices.backoffMs ?? choices.backoffMaxMs) !== undefined)
    throw new InvalidInputError(
      (names) => `this queue has no backoff: set ${names.field('backoffMode')} to fixed, linear or exponential`
    )
  const longestMs = Number(wanted[queueKeys.backoffMaxMs] ?? before.get(queueKeys.backoffMaxMs)?.value)
  if (choices.backoffMs !== undefined && choices.backoffMs > longestMs)
    throw new InvalidInputError(
      (names) =>
        `${names.field('backoffMs')} exceeds the maximum of ${duration(longestMs)}; raise ${names.field('backoffMaxMs')}`
    )
  const isInForce = ([key, value]: [string, string]): boolean =>
    before.get(key)?.source === 'group' && (before.get(key)!.value ?? '') === value
  return Object.fromEntries(Object.entries(wanted).filter((entry) => !isInForce(entry)))
}
