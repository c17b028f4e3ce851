/** A finding of a check. */
export interface Finding {
  /** A problem ends the command with exit code 1; a remark does not. */
  readonly level: 'problem' | 'remark'
  readonly what: string
  readonly todo: string
}

/** One check: what it examined, and its findings. */
export interface Check {
  readonly name: string
  /** The result when there are no findings. */
  readonly summary: string
  readonly findings: readonly Finding[]
}

export const problem = (what: string, todo: string): Finding => ({ level: 'problem', what, todo })
export const remark = (what: string, todo: string): Finding => ({ level: 'remark', what, todo })

const NAMES_MAX = 10

/** The first names, and the number of the others. */
export function some(names: readonly string[]): string {
  const more = names.length - NAMES_MAX
  return `${names.slice(0, NAMES_MAX).join(', ')}${more > 0 ? ` and ${more} more` : ''}`
}
