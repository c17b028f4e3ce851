import { nearestName } from '@gregor/config'
import { type HttpRequest, permissions } from '@gregor/http'
import { holdsSecrets, secretTopicText } from '@gregor/metadata'
import { DEAD_LETTER_TOPIC } from '../config/common-keys.ts'
import type { Config, Problem } from '../kit/index.ts'
import { selectionOf } from '../runtime/sink/input-topics.ts'

/** Checks a sink's topics. A missing topic is only a warning, because a sink may be created before its source. */
export function inputProblems({ node, caller }: HttpRequest, config: Config): Problem[] {
  const { image } = node.metadata
  const known = Array.from(image.topics.values(), ({ name }) => name).filter((name) =>
    caller.may(permissions.topic.describe, name)
  )
  const topics = [...new Set(config.list('topics'))]
  if (topics.length === 0) {
    const selects = selectionOf([], config.string('topics.regex'), config.optional(DEAD_LETTER_TOPIC))
    const message = 'No topic matches topics.regex, so the connector has nothing to read until one is created.'
    return typeof selects === 'string' || known.some(selects) ? [] : [{ key: 'topics.regex', message, isWarning: true }]
  }
  const key = 'topics'
  const others = known.filter((name) => !topics.includes(name))
  return topics.flatMap((topic): Problem[] => {
    if (holdsSecrets(image, topic)) return [{ key, message: `${secretTopicText}.` }]
    if (image.topicByName(topic) !== undefined) return []
    const nearest = nearestName(topic, others)
    const advice = nearest === undefined ? 'Check the name.' : `Did you mean ${nearest}?`
    return [{ key, message: `Topic ${topic} does not exist. ${advice} The connector waits for it.`, isWarning: true }]
  })
}
