/** A finding of `gregor why` about a share group. */
export interface Finding {
  /** A problem makes the command exit with code 1; a remark does not. */
  readonly level: 'problem' | 'remark'
  readonly what: string
  readonly todo: string
}

export const problem = (what: string, todo: string): Finding => ({ level: 'problem', what, todo })
export const remark = (what: string, todo: string): Finding => ({ level: 'remark', what, todo })

const NAMES_MAX = 10

/** Lists the first names and counts the rest. */
export function some(names: readonly string[]): string {
  const more = names.length - NAMES_MAX
  return `${names.slice(0, NAMES_MAX).join(', ')}${more > 0 ? ` and ${more} more` : ''}`
}
