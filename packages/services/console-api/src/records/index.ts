import { json, type Route } from '@gregor/http'
import { follow } from './follow.ts'
import { jump } from './jump.ts'
import { downloadRecord, showRecord } from './one-record.ts'
import { resendRecords } from './resend.ts'
import { search } from './search.ts'
import { suggestSubjects, writeRecord } from './write.ts'

const records = '/console/api/topics/{topic}/records'
const permission = 'Read on the topic'

export const recordsRoutes: readonly Route[] = [
  {
    method: 'POST',
    path: `${records}/range`,
    doc: 'Finds the offset range that starts at an offset or a time, or that contains a key.',
    permission,
    isReadOnly: true,
    handle: async (request) => json(await jump(request))
  },
  {
    method: 'POST',
    path: `${records}/scan`,
    doc: 'Streams the records in a range that match a filter, up to a byte limit.',
    permission,
    isReadOnly: true,
    handle: search
  },
  {
    method: 'POST',
    path: `${records}/tail`,
    doc: 'Streams new records, at most 50 per second.',
    permission,
    isReadOnly: true,
    handle: follow
  },
  {
    method: 'GET',
    path: `${records}/{partition}/{offset}`,
    doc: 'Shows one record as text.',
    permission,
    handle: async (request) => json(await showRecord(request))
  },
  {
    method: 'GET',
    path: `${records}/{partition}/{offset}/bytes`,
    doc: 'Downloads the key, the value or a header of a record.',
    permission,
    handle: downloadRecord
  },
  {
    method: 'POST',
    path: records,
    doc: 'Writes a record.',
    permission: 'Write on the topic',
    handle: async (request) => json(await writeRecord(request))
  },
  {
    method: 'POST',
    path: `${records}/resend`,
    doc: 'Resends records to the same topic or to another one.',
    permission: 'Read on the topic, Write on the target',
    handle: async (request) => json(await resendRecords(request))
  },
  {
    method: 'GET',
    path: '/console/api/subject-names',
    doc: 'Suggests subjects whose names contain the search text.',
    permission: 'Describe on the topic of each subject',
    handle: async (request) => json(await suggestSubjects(request))
  }
]
