import type { Route } from '@gregor/http'
import { apiPath, route } from '../route.ts'
import { follow } from './follow.ts'
import { jump } from './jump.ts'
import { downloadRecord, showRecord } from './one-record.ts'
import { resendRecords } from './resend.ts'
import { saveRecords } from './save.ts'
import { search } from './search.ts'
import { suggestSubjects, writeRecord } from './write.ts'

const records = 'topics/{topic}/records'
const permission = 'Read on the topic'

export const recordsRoutes: readonly Route[] = [
  route.ask(`${records}/range`, 'Finds the offset range that starts at an offset or a time.', permission, jump),
  {
    method: 'POST',
    path: apiPath(`${records}/scan`),
    doc: 'Streams the matching records from an offset range, up to a byte limit.',
    permission,
    isReadOnly: true,
    handle: search
  },
  {
    method: 'POST',
    path: apiPath(`${records}/tail`),
    doc: 'Streams new records, at most 50 per second.',
    permission,
    isReadOnly: true,
    handle: follow
  },
  {
    method: 'POST',
    path: apiPath(`${records}/save`),
    doc: 'Streams the complete matching records from an offset range as JSON lines or CSV.',
    permission,
    isReadOnly: true,
    handle: saveRecords
  },
  route.get(`${records}/{partition}/{offset}`, 'Shows one record as text.', permission, showRecord),
  {
    method: 'GET',
    path: apiPath(`${records}/{partition}/{offset}/bytes`),
    doc: 'Downloads the key, the value or a header of a record.',
    permission,
    handle: downloadRecord
  },
  route.post(records, 'Writes a record.', 'Write on the topic', writeRecord),
  route.post(
    `${records}/resend`,
    'Resends records to the same topic or to another one.',
    'Read on the source topic and Write on the target topic',
    resendRecords
  ),
  route.get(
    'subject-names',
    'Suggests subjects whose names contain the search text.',
    'Describe on the topic of each subject',
    suggestSubjects
  )
]
