import type { Finding } from './language.ts'
import { languages } from './languages.ts'
import { FINDINGS_MAX } from './comparison-cache.ts'
import { attempt, Budget, refusing, shorten } from './refusal.ts'
import type { CompatibilityQuestion, Outcome, Verdict } from './types.ts'

/** The step limit for comparing one pair of versions in one direction. */
const STEPS_MAX = 1_000_000
const TOO_MANY_STEPS =
  'The schemas have too many alternatives to be compared. Simplify them, or set the compatibility level to NONE.'
const NEW = 'the new schema'

type Version = CompatibilityQuestion['earlier'][number]

/** The returned messages describe the newest version that is incompatible with the candidate. */
export function checkCompatibility(question: CompatibilityQuestion): Outcome<Verdict> {
  return attempt(() => {
    const candidate = languages[question.candidate.type].parse(question.candidate, false)
    let warnings: string[] = []
    for (const version of versionsToCheck(question)) {
      const findings = compare(question, candidate, version)
      if (warnings.length === 0) warnings = sentences(findings.filter(({ isWarning }) => isWarning))
      const messages = sentences(findings.filter(({ isWarning }) => !isWarning))
      if (messages.length > 0) return { compatible: false, messages, warnings }
    }
    return { compatible: true, messages: [], warnings }
  })
}

function versionsToCheck({ level, earlier }: CompatibilityQuestion): Version[] {
  if (level === 'NONE') return []
  return level.endsWith('_TRANSITIVE') ? earlier.toReversed() : earlier.slice(-1)
}

function compare(question: CompatibilityQuestion, candidate: unknown, { version, schema }: Version): Finding[] {
  const { level, policy = 'STRICT' } = question
  const oldName = `version ${version}`
  if (schema.type !== question.candidate.type) {
    const text =
      `The new schema is of type ${question.candidate.type}, but ${oldName} is of type ${schema.type}. ` +
      'Use another subject, or set the compatibility level to NONE.'
    return [{ code: 'SCHEMA_TYPE_CHANGED', text }]
  }
  const language = languages[schema.type]
  const old = refusing('schema', `Version ${version} cannot be read`, () => language.parse(schema, false))
  const comparison = (readerIsNew: boolean) => ({
    readerName: readerIsNew ? NEW : oldName,
    writerName: readerIsNew ? oldName : NEW,
    readerIsNew,
    policy,
    budget: new Budget(STEPS_MAX, TOO_MANY_STEPS)
  })
  return [
    ...(level.startsWith('FORWARD') ? [] : language.canRead(candidate, old, comparison(true))),
    ...(level.startsWith('BACKWARD') ? [] : language.canRead(old, candidate, comparison(false)))
  ]
}

const sentences = (findings: readonly Finding[]): string[] => [
  ...new Set(findings.slice(0, FINDINGS_MAX).map(({ code, text }) => `${shorten(text)} (${code})`))
]
