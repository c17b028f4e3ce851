import type { JobDefinition } from '@gregor/jobs'
import type { ConnectorJob } from '../config/index.ts'
import { selectionOf } from '../runtime/sink/input-topics.ts'

/** Returns a test for the topics that a connector reads. */
export function inputsOf({ connector, config }: JobDefinition): (topic: string) => boolean {
  if (connector?.type !== 'sink') return () => false
  const {
    topics = '',
    'topics.regex': regex = '',
    'errors.deadletterqueue.topic.name': deadLetters
  } = (config as ConnectorJob).config
  const selects = selectionOf(topics.match(/[^\s,]+/g) ?? [], regex, deadLetters)
  return typeof selects === 'string' ? () => false : selects
}
