import { responseText, checked, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { type Resource, connectionFor, requestName, resourceFields, resourceText } from './resources.ts'

export interface ConfigChange {
  readonly set: Readonly<Record<string, string>>
  readonly unset: readonly string[]
  readonly validateOnly?: boolean
}

/** Kafka's codes for operations on configs (KIP-339). */
const configOperations = { set: 0, unset: 1 } as const

export const alterConfigs = operation({
  name: 'configs set',
  summary: 'Sets and removes configs of a topic, a broker or a group. The changes are applied atomically.',
  route: 'PATCH /configs/{kind}/{name}',
  permission: { topic: 'AlterConfigs', group: 'AlterConfigs', broker: 'AlterConfigs' },
  input: s.object({
    ...resourceFields,
    set: s.optional(s.record(s.string(), 'The configs to set, by name.')),
    unset: s.optional(s.array(s.name(), 'The names of the configs to reset to their defaults.')),
    dryRun: s.optional(s.boolean('Only check whether the change is valid.'))
  }),
  result: s.object({
    ...resourceFields,
    set: s.record(s.string()),
    unset: s.array(s.string()),
    warning: s.optional(s.string('A message from the broker, such as a warning that a config has no effect.'))
  }),
  async run(session, { kind, name, set = {}, unset = [], dryRun = false }) {
    if (kind === 'topic') await session.cluster.topic(name)
    const warning = await applyConfigs(session, { kind, name }, { set, unset, validateOnly: dryRun })
    return { kind, name, set, unset, warning }
  }
})

/** Applies the changes atomically. Resolves with the broker's message, such as a warning that a key has no effect. */
export async function applyConfigs(
  session: Session,
  resource: Resource,
  change: ConfigChange
): Promise<string | undefined> {
  const { errorCode, errorMessage } = await requestChange(session, resource, change)
  checked(errorCode, `the configs of ${resourceText(resource)} were not changed`, errorMessage)
  return errorMessage ?? undefined
}

/** Validates a change without applying it, and returns the broker's error or warning. */
export async function checkConfigs(
  session: Session,
  resource: Resource,
  change: ConfigChange
): Promise<{ readonly refusal?: string; readonly warning?: string }> {
  const { errorCode, errorMessage } = await requestChange(session, resource, { ...change, validateOnly: true })
  if (errorCode !== ErrorCode.NONE) return { refusal: errorMessage ?? responseText(errorCode) }
  return errorMessage === null ? {} : { warning: errorMessage }
}

async function requestChange(
  { cluster }: Session,
  resource: Resource,
  change: ConfigChange
): Promise<{ readonly errorCode: number; readonly errorMessage: string | null }> {
  const connection = await connectionFor(cluster, resource)
  const configs = [
    ...Object.entries(change.set).map(([name, value]) => ({ name, configOperation: configOperations.set, value })),
    ...change.unset.map((name) => ({ name, configOperation: configOperations.unset, value: null }))
  ]
  const { responses } = await connection.request(IncrementalAlterConfigsApi, {
    resources: [{ ...requestName(resource), configs }],
    validateOnly: change.validateOnly === true
  })
  const response = responses[0]
  if (response === undefined) throw new KafkaError(`${resourceText(resource)}: the broker did not report a result`)
  return response
}
