import { KafkaError } from '@gregor/client'
import { ConfigResourceType } from '@gregor/config'
import { isReadOnly, type Link, settingChanges, settingsStoredBy } from '@gregor/metadata'
import type { Problem } from '../task.ts'
import { configShortfalls, type MirrorSide, type SourceSide, wantedConfigs } from './cluster-configs.ts'
import { type SettingPorts, storeSettings, UPGRADE_FIRST } from './store-settings.ts'

export interface DescribedTopic extends SourceSide {
  readonly name: string
  /** Why Gregor does not accept some of the ordinary configs. */
  readonly rejections: readonly string[]
}

/** A partition has extra replicas while it is being moved. */
export const fewestReplicas = (lists: readonly (readonly number[])[]): number =>
  lists.reduce((fewest, { length }) => Math.min(fewest, length), Infinity)

const SET_HERE =
  'Records and the other configs are still copied. If the topic needs these configs, set them here with `gregor topics alter`, and add brokers or a bucket if they require that.'

export const configDifference = (topic: string, reasons: readonly string[], nextStep = SET_HERE): Problem[] =>
  reasons.length === 0
    ? []
    : [
        {
          code: 'config-not-copied',
          topic,
          message: `Some configs of topic ${topic} differ: ${reasons.join('; ')}.`,
          nextStep
        }
      ]

/** Sets the configs for durability and tiering on mirrors, and remembers the topics whose configs differ. */
export class TopicSettings {
  readonly #ports: SettingPorts
  /** By topic. Each is evaluated when it is needed, because an operator may have set the config since. */
  readonly #differences = new Map<string, () => Problem[]>()

  constructor(ports: SettingPorts) {
    this.#ports = ports
  }

  differences(): Problem[] {
    return [...this.#differences].flatMap(([name, current]) => {
      const found = current()
      if (found.length === 0) this.#differences.delete(name)
      return found
    })
  }

  async copy(link: Link, topic: DescribedTopic, brokerSettings: MirrorSide['brokerSettings']): Promise<void> {
    const { image } = this.#ports
    const { name } = topic
    const id = image.topicByName(name)?.id
    if (id === undefined || !isReadOnly(image.mirrors.get(id))) return
    const resource = { resourceType: ConfigResourceType.topic, resourceName: name }
    const mirror = (): MirrorSide => ({
      link,
      brokerSettings,
      isReturning: image.mirrors.get(id)?.takeoverPoints !== undefined,
      overrides: image.configOverrides(resource.resourceType, name),
      replicas: fewestReplicas(image.topics.get(id)!.partitions.map(({ replicas }) => replicas))
    })
    const wanted = Array.from(wantedConfigs(topic, mirror()), ([key, value]) => ({ ...resource, key, value }))
    const changes = settingChanges(image, link.name, { wanted, stored: settingsStoredBy(image, link.name, resource) })
    const current = (): Problem[] =>
      image.topics.has(id)
        ? configDifference(name, [...topic.rejections, ...configShortfalls(topic, mirror())], nextStep)
        : []
    let nextStep: string | undefined
    // If tiering is refused, the topic must still get its durability.
    const isDurability = ({ key }: { readonly key: string }): boolean => /^(min|unclean)\./.test(key)
    for (const part of [changes.filter(isDurability), changes.filter((change) => !isDurability(change))])
      try {
        if (!(await storeSettings(this.#ports, link.name, part))) nextStep = UPGRADE_FIRST
      } catch (error) {
        if (!(error instanceof KafkaError) || error.retriable) throw error
        nextStep = `This cluster refuses them: ${error.message}`
      }
    if (current().length > 0) this.#differences.set(name, current)
    else this.#differences.delete(name)
  }
}
