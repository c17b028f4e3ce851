import * as s from '@gregor/admin/schema'
import { json, noContent, type Route } from '@gregor/http'
import { queryOf } from '../input.ts'
import { changeLevel, deleteSchema } from './change.ts'
import { registerDraft, tryDraft } from './draft.ts'
import { describeSubject, describeVersion, listSubjects } from './read.ts'
import { RegistryClient, url } from './registry-client.ts'

const toRead = "Describe on the subject's topic"

export const schemasRoutes: readonly Route[] = [
  {
    method: 'GET',
    path: '/console/api/subjects',
    doc: 'Lists the subjects with their latest versions.',
    permission: toRead,
    handle: async (request) => json(await listSubjects(request))
  },
  {
    method: 'POST',
    path: '/console/api/subjects',
    doc: 'Registers a schema.',
    permission: "Write on the subject's topic",
    handle: async (request) => json(await registerDraft(request))
  },
  {
    method: 'POST',
    path: '/console/api/subjects/try',
    doc: 'Checks whether a schema could be registered, and returns the reason if not.',
    permission: toRead,
    isReadOnly: true,
    handle: async (request) => json(await tryDraft(request))
  },
  {
    method: 'GET',
    path: '/console/api/subject',
    doc: 'Returns the versions and the compatibility level of `subject`.',
    permission: toRead,
    handle: async (request) =>
      json(await describeSubject(request, queryOf(request, s.object({ subject: s.name() })).subject))
  },
  {
    method: 'DELETE',
    path: '/console/api/subject',
    doc: 'Soft-deletes `subject` or its `version`. With `permanent=true`, deletes it permanently after a soft delete.',
    permission: "Delete on the subject's topic",
    handle: (request) => deleteSchema(request).then(() => noContent)
  },
  {
    method: 'GET',
    path: '/console/api/subject/version',
    doc: 'Returns a `version` of `subject`, and the schemas that refer to it.',
    permission: toRead,
    handle: async (request) => {
      const query = queryOf(request, s.object({ subject: s.name(), version: s.id() }))
      return json(await describeVersion(new RegistryClient(request), query))
    }
  },
  {
    method: 'PUT',
    path: '/console/api/subject/level',
    doc: 'Sets the compatibility level of `subject`, or the default.',
    permission: "AlterConfigs on the subject's topic, or on the cluster",
    handle: (request) => changeLevel(request).then(() => noContent)
  },
  {
    method: 'GET',
    path: '/console/api/schema-ids/{id}',
    doc: 'Lists the subject versions that have the given schema id.',
    permission: toRead,
    handle: async (request) =>
      json(
        (await new RegistryClient(request).find(
          'GET',
          url`/schemas/ids/${request.param('id')}/versions?deleted=true`
        )) ?? []
      )
  }
]
