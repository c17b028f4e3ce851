export type * from './access/answers.ts'
export type * from './groups/answers.ts'
export type * from './transactions/answers.ts'
