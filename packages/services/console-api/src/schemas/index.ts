import type { Route } from '@gregor/http'
import { route } from '../route.ts'
import { changeLevel, deleteSchema } from './change.ts'
import { registerDraft, tryDraft } from './draft.ts'
import { describeSubject, describeVersion, listSubjects, versionsWithId } from './read.ts'

const toRead = "Describe on the subject's topic"

export const schemasRoutes: readonly Route[] = [
  route.get('subjects', 'Lists the subjects with their latest versions.', toRead, listSubjects),
  route.post('subjects', 'Registers a schema.', "Write on the subject's topic", registerDraft),
  route.ask(
    'subjects/try',
    'Checks whether a schema could be registered. If not, returns the reason.',
    toRead,
    tryDraft
  ),
  route.get('subject', 'Returns the versions and the compatibility level of `subject`.', toRead, describeSubject),
  route.delete(
    'subject',
    'Soft-deletes `subject` or one `version` of it. After a soft delete, `permanent=true` deletes it permanently.',
    "Delete on the subject's topic",
    deleteSchema
  ),
  route.get(
    'subject/version',
    'Returns a `version` of `subject`, and the schemas that refer to it.',
    toRead,
    describeVersion
  ),
  route.put(
    'subject/level',
    'Sets the compatibility level of `subject`, or sets the default level.',
    "AlterConfigs on the subject's topic, or on the cluster",
    changeLevel
  ),
  route.get('schema-ids/{id}', 'Lists the subject versions that have the given schema id.', toRead, versionsWithId)
]
