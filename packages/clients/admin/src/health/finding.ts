import { listText } from '@gregor/base/format'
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

export const some = (names: readonly string[]): string => listText(names, 10)
