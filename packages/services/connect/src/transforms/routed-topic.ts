import type { Config, ConnectRecord } from '../kit/index.ts'
import { openSteps } from './open.ts'
import { outboxRouter } from './outbox/router.ts'
import { filter, regexRouter } from './routing.ts'

/** Returns a function that tells where the transforms send a topic's rows, unless they drop or spread them. */
export function topicRouter(config: Config): (topic: string) => string | undefined {
  const steps = openSteps(config)
  return (topic) => {
    let record: ConnectRecord = { topic, keySchema: null, key: null, valueSchema: null, value: new Map() }
    for (const { definition, transform, isSelected } of steps) {
      if (!isSelected(record)) continue
      if (definition === filter || definition === outboxRouter) return undefined
      if (definition === regexRouter) record = transform(record)!
    }
    return record.topic
  }
}
