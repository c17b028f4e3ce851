/**
 * Helpers for subject names. Outside the default context, a subject is written as `:.context:name`. Configs and modes
 * belong to a scope, which is a subject, a context (`:.context:`) or the whole registry (the empty name).
 */

export const defaultContext = '.'
export const globalScope = ''
/** In a subject prefix, this wildcard matches every context. */
export const anyContext = ':*:'

export function splitSubject(subject: string): { readonly context: string; readonly name: string } {
  if (!subject.startsWith(':.')) return { context: defaultContext, name: subject }
  const end = subject.indexOf(':', 1)
  if (end === -1) return { context: subject.slice(1), name: '' }
  return { context: subject.slice(1, end), name: subject.slice(end + 1) }
}

export const contextOf = (subject: string): string => splitSubject(subject).context

export const scopeOfContext = (context: string): string => (context === defaultContext ? globalScope : `:${context}:`)

export const isSubject = (scope: string): boolean => splitSubject(scope).name !== ''

/** Returns the canonical name of a subject. A name without a context belongs to the context `within`. */
export function qualified(subject: string, within = defaultContext): string {
  const { context, name } = splitSubject(subject)
  return scopeOfContext(subject.startsWith(':.') ? context : within) + name
}

/** Parses a context as clients write it in paths: `.a`, `a` or `:.a:`. */
export function contextNamed(text: string): string {
  const bare = text.replaceAll(/^:|:$/g, '')
  return bare.startsWith('.') ? bare : `.${bare}`
}

export function hasPrefix(subject: string, prefix: string): boolean {
  const { context, name } = splitSubject(subject)
  if (prefix.startsWith(anyContext)) return name.startsWith(prefix.slice(anyContext.length))
  const wanted = splitSubject(prefix)
  return context === wanted.context && name.startsWith(wanted.name)
}

/** Returns a scope and the scopes that it inherits from, starting with the most specific. */
export const scopesAround = (scope: string): readonly string[] => [
  scope,
  scopeOfContext(contextOf(scope)),
  globalScope,
  // Confluent's registry stores the settings for all contexts in this scope.
  scopeOfContext('.__GLOBAL')
]

export const SUBJECT_LENGTH_MAX = 4096

export function isValidScope(scope: string): boolean {
  const { context, name } = splitSubject(scope)
  if (scope.length > SUBJECT_LENGTH_MAX || !/^\.[\w.-]*$/.test(context)) return false
  return !/\p{Cc}|^:\.|^:\*:|^(?:__GLOBAL|__EMPTY)$/u.test(name)
}

/** The topic whose ACLs apply to a subject. */
export const topicOf = (subject: string): string => splitSubject(subject).name.replace(/-(?:key|value)$/, '')
