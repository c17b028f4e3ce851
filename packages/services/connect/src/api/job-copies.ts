import { SECRET_MASK } from '@gregor/admin/connect'
import type { HttpNode, Part } from '@gregor/http'
import { type JobDefinition, type JobKind, openStateTopic, stateTopicOf } from '@gregor/jobs'
import { isReadOnly, promotedAtOf, SINK_GROUP_PREFIX } from '@gregor/metadata'
import { DEAD_LETTER_TOPIC } from '../config/common-keys.ts'
import type { ConnectorJob } from '../config/index.ts'
import { maskConfig, withOwnSecrets } from '../config/masks.ts'
import { inputsOf } from './job-inputs.ts'

const valuesOf = ({ config }: Pick<JobDefinition, 'config'>) => (config as ConnectorJob).config

/** What a link needs to know about a connector. */
export const connectorCopying: Required<Pick<JobKind, 'topicsOf' | 'shareSecrets' | 'completeSecrets'>> = {
  async topicsOf(node, job) {
    const deadLetters = valuesOf(job)[DEAD_LETTER_TOPIC]
    if (job.connector?.type === 'sink') {
      const inputs = Array.from(node.metadata.image.topics.values(), ({ name }) => name).filter(inputsOf(job))
      // A webhook sink has a queue's default topic for dead letters.
      return { inputs, outputs: [], rejects: [deadLetters || `dlq.${SINK_GROUP_PREFIX}${job.name}`] }
    }
    const outputs = (await usedTopics(node, job)).filter((topic) => topic !== deadLetters)
    return { inputs: [], outputs, rejects: deadLetters ? [deadLetters] : [] }
  },

  shareSecrets(job, isTrusted) {
    const values = valuesOf(job)
    const config = isTrusted ? values : maskConfig(values).masked
    const withheld = Object.entries(config).filter(([, value]) => value.includes(SECRET_MASK))
    const shared: ConnectorJob = { config, ...(withheld.length > 0 && { withheld: Object.fromEntries(withheld) }) }
    return { config: shared }
  },

  completeSecrets(offered, local) {
    const { config: values, withheld } = offered.config as ConnectorJob
    const own = local?.kind === offered.kind ? (local.config as ConnectorJob) : undefined
    const config = own === undefined ? values : withOwnSecrets(values, own.config, own.withheld)
    const lacking = lackingSecrets(config)
    return { config: { config, withheld } satisfies ConnectorJob, lacksSecrets: lacking }
  }
}

export function lackingSecrets(config: ConnectorJob['config']): string[] | undefined {
  const keys = Object.keys(config).filter((key) => config[key]!.includes(SECRET_MASK))
  return keys.length > 0 ? keys : undefined
}

interface UsedTopics {
  /** Identifies the log that was read. */
  readonly log: string
  readonly next: number
  readonly topics: ReadonlySet<string>
}

/** By connector. A link asks every second, so only the new records of a state topic are read. */
const usedTopicsPart: Part<Map<string, UsedTopics>> = { open: () => new Map() }

async function usedTopics(node: HttpNode, job: JobDefinition): Promise<string[]> {
  const { image } = node.metadata
  const id = image.topicByName(stateTopicOf(job))?.id
  if (id === undefined) return []
  const all = node.part(usedTopicsPart)
  const log = `${id} ${promotedAtOf(image, stateTopicOf(job))}`
  const known = all.get(job.name)?.log === log ? all.get(job.name) : undefined
  const topics = new Set(known?.topics)
  let next = known?.next ?? 0
  all.delete(job.name)
  await openStateTopic(node, job).replay(
    (records) => {
      for (const { key, value, offset } of records) {
        const topic = /^topic:(.+)/.exec(String(key))?.[1]
        if (topic !== undefined) topics[value === null ? 'delete' : 'add'](topic)
        next = offset + 1
      }
    },
    { from: next }
  )
  // A mirror can be truncated.
  if (!isReadOnly(image.mirrors.get(id))) all.set(job.name, { log, next, topics })
  return [...topics]
}
