import * as s from '../schema.ts'

/** A command enforces its own time limit, which is `waitMs` plus the time for a few short steps. */
export const command = { runsOn: 'any broker', permission: { cluster: 'Alter' }, timeoutMs: 600_000 } as const

export const changeFields = {
  name: s.name('The name of the link.'),
  dryRun: s.optional(s.boolean('Perform the checks and report the result, but change nothing.'))
}

export const selectionFields = {
  topics: s.optional(s.array(s.name(), 'Topic names, in which `*` matches any text. Default: all.', { min: 1 })),
  excludedTopics: s.optional(
    s.array(s.name(), 'Topic names to exclude. Wildcards work as they do for the included topics.')
  )
}

export const bootstrapField = s.array(s.name(), "The source's addresses, as `host:port`.", { min: 1 })

export const connectionFields = {
  client: s.optional(s.name("The entry of `gregor.link.clients` that has the source's TLS and SASL settings.")),
  bytesPerSecond: s.optional(s.integer('The limit for each broker. Default: none.', { min: 1 }))
}

export const problemFields = {
  code: s.string('A stable name, such as `source-unreachable`.'),
  message: s.string(),
  nextStep: s.string()
}

export const resultFields = {
  link: s.string(),
  dryRun: s.boolean(),
  topics: s.array(s.string(), 'The topics that the command applies to.'),
  warnings: s.array(s.object(problemFields))
}

export const partitionEnds = s.array(
  s.object({
    ...s.partitionFields,
    offset: s.integer('The offset of the first record that is written directly to this cluster.'),
    sourceEpoch: s.integer('The leader epoch of the last copied batch, or -1.')
  })
)
