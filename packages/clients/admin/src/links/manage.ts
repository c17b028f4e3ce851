import { nodeOperation } from '../node-operation.ts'
import * as s from '../schema.ts'
import { bootstrapField, changeFields, command, connectionFields, resultFields, selectionFields } from './fields.ts'

const common = { ...command, result: s.object(resultFields) }

export const createLink = nodeOperation({
  ...common,
  name: 'link create',
  summary: 'Checks that every broker can access the source cluster, and starts copying the topics of that cluster.',
  route: 'POST /links',
  input: s.object({
    ...changeFields,
    bootstrap: bootstrapField,
    ...connectionFields,
    ...selectionFields,
    groups: s.optional(
      s.array(s.name(), 'The groups whose offsets are copied. Wildcards work as they do for topics. Default: all.')
    ),
    copiesAcls: s.optional(s.boolean('Default: true.')),
    schemas: s.optional(
      s.union(
        [s.oneOf(['topic', 'none']), s.object({ registryUrl: s.name() })],
        "Mirror `_schemas`, copy no schemas, or poll a registry. Default: `topic`, unless this cluster's registry is in use."
      )
    ),
    keepsRecords: s.optional(s.boolean('Keep records that the source has deleted.')),
    forwardsWrites: s.optional(s.boolean('Forward writes to the source instead of rejecting them.'))
  }),
  result: s.object({ ...resultFields, sourceClusterId: s.string() })
})

export const alterLink = nodeOperation({
  ...common,
  name: 'link alter',
  summary: 'Changes the settings that are given, after the checks of `link create`. A list replaces the earlier list.',
  route: 'POST /links/{name}/alter',
  input: s.object({
    ...changeFields,
    bootstrap: s.optional(bootstrapField),
    client: connectionFields.client,
    bytesPerSecond: s.optional(s.integer('The limit for each broker.', { min: 1 })),
    unset: s.optional(s.array(s.oneOf(['client', 'bytesPerSecond']), 'The settings to remove.')),
    topics: s.optional(s.array(s.name(), 'Topic names, in which `*` matches any text.', { min: 1 })),
    excludedTopics: selectionFields.excludedTopics,
    groups: s.optional(s.array(s.name(), 'The groups whose offsets are copied.'))
  }),
  result: s.object({
    ...resultFields,
    topics: s.array(s.string(), 'The topics that the link starts to copy.'),
    stopped: s.array(s.string(), 'The mirrors that stop, because the patterns no longer match them.'),
    changed: s.array(s.string(), 'The fields whose values differ from before.')
  })
})

export const pauseLink = nodeOperation({
  ...common,
  name: 'link pause',
  summary: 'Pauses a link, or some of its topics.',
  route: 'POST /links/{name}/pause',
  input: s.object({ ...changeFields, ...selectionFields })
})

export const resumeLink = nodeOperation({
  ...common,
  name: 'link resume',
  summary: 'Resumes a link, or some of its paused or stopped topics.',
  route: 'POST /links/{name}/resume',
  input: s.object({ ...changeFields, ...selectionFields })
})

export const acknowledgeIncidents = nodeOperation({
  ...common,
  name: 'link acknowledge',
  summary: "Removes a link's incidents, and the records found at the old source, from its status.",
  route: 'POST /links/{name}/acknowledge',
  input: s.object(changeFields),
  result: s.object({ ...resultFields, incidents: s.integer() })
})

export const deleteLink = nodeOperation({
  ...common,
  name: 'link delete',
  summary: 'Deletes a link that has no read-only mirrors. All topics are kept.',
  route: 'DELETE /links/{name}',
  input: s.object(changeFields)
})
