export { beginAtEarliest } from './begin.ts'
export { letterJson, type LetterJson, listDeadLetters } from './dead.ts'
export { deadLetterFault } from './dead-letter-topic.ts'
export { whyDelayIsTooLong } from './delay.ts'
export { enableQueues } from './enable.ts'
export { errorSummary, letterOf, timeNotes } from './letters.ts'
export {
  deadLetterTopicIn,
  deadLetterTopicKey,
  isolationKey,
  partitionsOfQueue,
  priorityKey,
  type Queue,
  queueArguments,
  queueOf,
  recordText,
  type Settings,
  settingsOf
} from './queue.ts'
export { type BytesJson, headersJson, jsonOf } from './record-json.ts'
export { redriveLetters, type RedriveTotals } from './redrive.ts'
export { copyKey, queueKeys } from './settings.ts'
export { setUpQueue } from './setup.ts'
export { ShareLevel, shareLevelOf } from './share-level.ts'
export { stateFaults } from './state-faults.ts'
