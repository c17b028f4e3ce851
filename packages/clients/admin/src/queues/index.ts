export { beginAtEarliest, isShareGroup, partitionsWithoutStart, startAtOldest } from './begin.ts'
export { deadLetterFault, deadLetterRules } from './dead-letter-topic.ts'
export { whyDelayIsTooLong } from './delay.ts'
export { enableQueues } from './enable.ts'
export {
  type DeadLetter,
  delayMsOf,
  type FoundJob,
  headerText,
  jobName,
  jobOf,
  originHeader,
  redriven,
  timeNotes
} from './letters.ts'
export { isRedriveGroup, DeadLetterReader } from './dead-letter-reader.ts'
export {
  deadLetterTopicIn,
  deadLetterTopicKey,
  findPartitions,
  offsetResetKey,
  partitionsOfQueue,
  priorityKey,
  type Queue,
  queueArguments,
  queueOf,
  recordText,
  retentionMsOf,
  type Settings,
  settingsOf,
  takesDeadLettersKey
} from './queue.ts'
export { copyKey, queueKeys } from './settings.ts'
export { setUpQueue } from './setup.ts'
export { requireShareGroups, shareFeature, ShareLevel, shareLevelOf } from './share-level.ts'
