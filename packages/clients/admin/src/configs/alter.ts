import { answerText, checked, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'
import { type Resource, connectionFor, requestName, resourceText } from './resources.ts'

export interface ConfigChange {
  readonly set: Readonly<Record<string, string>>
  readonly unset: readonly string[]
  /** The broker checks the change, and does not make it. */
  readonly validateOnly?: boolean
}

/** Kafka's codes for operations on configs (KIP-339). */
const operation = { set: 0, unset: 1 } as const

/** `gregor configs set` and `unset`. */
export async function alterConfigs(session: Session, resource: Resource, change: ConfigChange): Promise<Report> {
  if (resource.kind === 'topic') await session.cluster.topic(resource.name)
  const warning = await applyConfigs(session, resource, change)
  const done = [
    ...Object.entries(change.set).map(([key, value]) => `${key}=${value}`),
    ...change.unset.map((key) => `${key} unset`)
  ]
  const text = `${resourceText(resource)}: ${done.join(', ')}`
  return warning === undefined
    ? { json: { ...resource, ...change }, text }
    : { json: { ...resource, ...change, warning }, text: `${text}\n${warning}` }
}

/** Changes all configs or none. Resolves with the broker's message, for example that a key has no effect. */
export async function applyConfigs(
  session: Session,
  resource: Resource,
  change: ConfigChange
): Promise<string | undefined> {
  const { errorCode, errorMessage } = await requestChange(session, resource, change)
  checked(errorCode, `the configs of ${resourceText(resource)} were not changed`, errorMessage)
  return errorMessage ?? undefined
}

/** What the broker would say to a change. */
export async function checkConfigs(
  session: Session,
  resource: Resource,
  change: ConfigChange
): Promise<{ readonly refusal?: string; readonly warning?: string }> {
  const { errorCode, errorMessage } = await requestChange(session, resource, { ...change, validateOnly: true })
  if (errorCode !== ErrorCode.NONE) return { refusal: errorMessage ?? answerText(errorCode) }
  return errorMessage === null ? {} : { warning: errorMessage }
}

async function requestChange(
  { cluster }: Session,
  resource: Resource,
  change: ConfigChange
): Promise<{ readonly errorCode: number; readonly errorMessage: string | null }> {
  const connection = await connectionFor(cluster, resource)
  const configs = [
    ...Object.entries(change.set).map(([name, value]) => ({ name, configOperation: operation.set, value })),
    ...change.unset.map((name) => ({ name, configOperation: operation.unset, value: null }))
  ]
  const { responses } = await connection.request(IncrementalAlterConfigsApi, {
    resources: [{ ...requestName(resource), configs }],
    validateOnly: change.validateOnly === true
  })
  const answer = responses[0]
  if (answer === undefined) throw new KafkaError(`${resourceText(resource)}: the broker did not report a result`)
  return answer
}
