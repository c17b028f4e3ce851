import type { InputOf, Session } from '@gregor/admin'
import { copyKey, isolationKey, type Queue, queueKeys as keys, setUpQueue } from '@gregor/admin/queues'
import { duration } from '@gregor/base/format'
import type { Report } from '../../report.ts'

type Input = InputOf<typeof setUpQueue>
type Values = Readonly<Record<string, string>>

export interface SetupOptions extends Omit<Input, 'topics' | 'priority' | 'deadLetters' | `${string}Ms`> {
  readonly lock?: number
  readonly backoff?: number
  readonly backoffMax?: number
  readonly priority?: readonly string[] | false
  readonly deadLetters?: string | false
}

export async function setup(session: Session, topics: readonly string[], options: SetupOptions): Promise<Report> {
  const { priority, deadLetters } = options
  const input = {
    ...options,
    topics,
    lockMs: options.lock,
    backoffMs: options.backoff,
    backoffMaxMs: options.backoffMax,
    priority: priority === false ? [] : priority,
    deadLetters: deadLetters === false ? '' : deadLetters
  }
  const json = await setUpQueue.run(session, input)
  const { steps, settings, executed, warnings } = json
  for (const warning of warnings) session.remark(warning)
  const note = executed ? [] : ['', 'Nothing was changed. Run the command without --dry-run to apply these settings.']
  return { json, text: [...steps, ...(steps.length > 0 ? [''] : []), settingsText(json, settings), ...note].join('\n') }
}

function settingsText({ group, topics }: Queue, values: Values): string {
  const deadLetters = values[keys.deadLetters]
  const copies = values[copyKey] === 'true' ? 'with' : 'without'
  const rows = [
    ['topics', topics.join(', ')],
    ['tries', values[keys.tries]],
    ['lock', duration(Number(values[keys.lockMs]))],
    ['backoff', backoffText(values)],
    ['order', values[keys.order] === 'key' ? 'by key' : 'none'],
    ['priority', values[keys.priority]?.replaceAll(',', ', ') || 'none'],
    ['transactions', transactionsText(group, values)],
    [
      'dead letters',
      deadLetters ? `${deadLetters}, ${copies} a copy of the message` : 'none (failed messages are dropped)'
    ]
  ] as const
  return [`Queue ${group}`, ...rows.map(([name, text]) => `  ${name.padEnd(14)}${text}`)].join('\n')
}

function transactionsText(group: string, values: Values): string {
  if (values[isolationKey] === 'read_committed') return 'only committed messages are delivered'
  return `messages from aborted transactions are also delivered; to skip them, run \`gregor configs set group ${group} ${isolationKey}=read_committed\``
}

function backoffText(values: Values): string {
  const mode = values[keys.backoffMode] ?? 'none'
  if (mode === 'none') return mode
  const first = duration(Number(values[keys.backoffMs]))
  return mode === 'fixed' ? first : `${mode}, from ${first} up to ${duration(Number(values[keys.backoffMaxMs]))}`
}
