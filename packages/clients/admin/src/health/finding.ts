import * as s from '../schema.ts'

export const finding = s.object({
  level: s.oneOf(
    ['problem', 'remark'],
    'The level "problem" makes the command exit with code 1. The level "remark" does not.'
  ),
  what: s.string(),
  todo: s.string('The suggested action.')
})

export type Finding = s.Infer<typeof finding>

export const problem = (what: string, todo: string): Finding => ({ level: 'problem', what, todo })
export const remark = (what: string, todo: string): Finding => ({ level: 'remark', what, todo })

const NAMES_MAX = 10

export function some(names: readonly string[]): string {
  const more = names.length - NAMES_MAX
  return `${names.slice(0, NAMES_MAX).join(', ')}${more > 0 ? ` and ${more} more` : ''}`
}
