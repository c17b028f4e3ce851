import * as s from '../schema.ts'
import { problemFields } from './fields.ts'

/** The codes that a promotion can be told to accept. Add the code of each new difference here. */
export const differenceCodes: readonly string[] = [
  'acl-not-copied',
  'acls-differ',
  'acls-not-enforced',
  'config-not-copied',
  'configs-differ',
  'dead-letters-not-copied',
  'group-config-not-copied',
  'group-not-copied',
  'group-offsets-differ',
  'group-on-both-sides',
  'job-lacks-secrets',
  'job-not-copied',
  'missing-users',
  'no-cut',
  'not-applied',
  'not-compared',
  'offsets-behind',
  'offsets-differ',
  'queue-state-not-copied',
  'quota-differs',
  'quota-not-copied',
  'quotas-not-read',
  'records-differ',
  'schema-not-copied',
  'schemas-differ',
  'source-topic-recreated',
  'tokens-not-copied',
  'topic-exists',
  'upgrade-unfinished',
  'user-differs'
]

export const topicProblems = (description?: string) =>
  s.array(s.object({ ...problemFields, topics: s.array(s.string(), 'Empty for the whole link.') }), description)
